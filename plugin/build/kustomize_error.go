package build

import (
	"encoding/json"
	"errors"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// explain shortens kustomize's error and removes secrets. If kustomize reports a
// duplicate object, explain adds the positions of both objects.
func (r *reading) explain(err error) error {
	text := dropFailedAttempts(r.scrubError(err).Error())
	places := r.findPositions(text)
	if len(places) > 1 {
		text += "; defined at " + strings.Join(places, "; and ")
	}
	return errors.New(text)
}

// scrubError removes secrets from kustomize's errors. These errors may quote whole
// generators and patches, including the values of Secrets.
func (r *reading) scrubError(err error) error {
	text := regexp.MustCompile("(?s)with config: `.*`").ReplaceAllString(err.Error(), "(config not shown)")
	// kustomize prints such a line as a list of numbers, which no mask recognises.
	text = regexp.MustCompile(`(?s)line \[[0-9 ]*\] has invalid utf8 bytes.*`).ReplaceAllString(text, "a line isn't valid UTF-8: save the file as UTF-8")
	return errors.New(mask.Scrub(shortenConflict(text), r.secrets...))
}

// shortenConflict replaces the objects that kustomize prints after a conflict of names. They may have fields
// that a rule masks.
func shortenConflict(text string) string {
	before, objects, isConflict := strings.Cut(text, "namespace transformation produces ID conflict: [")
	if !isConflict {
		return text
	}
	name := "the same object"
	var first map[string]any
	if json.NewDecoder(strings.NewReader(objects)).Decode(&first) == nil {
		name = object.RefOf(first).String()
	}
	return before + "with the new namespace, two objects become " + name + ": rename or remove one of them"
}

// dropFailedAttempts removes the messages about kustomize's failed attempts. kustomize tries each
// resource as a file and as a directory, and reports both failures.
func dropFailedAttempts(text string) string {
	directory := regexp.MustCompile(`accumulation err='accumulating resources from '[^']*': '[^']*' must resolve to a file': `)
	text = directory.ReplaceAllString(text, "")
	file := regexp.MustCompile(`(?s)accumulating resources: accumulation err='accumulating resources from '([^']*)': (.*)': must build at directory: [^\n]*: file is not directory`)
	return file.ReplaceAllString(text, "resource $1: $2")
}

// findPositions returns the positions of an object that kustomize reports as already
// registered. The error contains "id: Kind.version.group/name.namespace".
func (r *reading) findPositions(text string) []string {
	id := regexp.MustCompile(`already registered id: (\w+)\.\S*/(\S+)\.`).FindStringSubmatch(text)
	if id == nil {
		return nil
	}
	var all []string
	for _, s := range r.sources {
		if s.kind.Kind == id[1] && strings.Contains(id[2], s.name) {
			all = append(all, s.origin.String())
		}
	}
	return all
}
