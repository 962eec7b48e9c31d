package builder

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// explain shortens kustomize's error and removes secrets. If kustomize reports a
// duplicate object, explain adds the positions of both objects.
func (r *reading) explain(err error) error {
	text := r.scrubError(errors.New(dropFailedAttempts(err.Error()))).Error()
	places := r.findPositions(text)
	if len(places) > 1 {
		text += "; defined at " + strings.Join(places, "; and ")
	}
	if strings.Contains(text, "external plugins disabled") {
		text += "\nPlugins of kustomize aren't run. Files that SOPS has encrypted need none, see " + manual.SOPS
	}
	return errors.New(text)
}

// quotations are the places where kustomize's errors quote patches, generators and objects. A rule may mask any of their
// fields, and the rules are only known after the build. A quotation without a clear end takes the rest of the error.
var quotations = []struct{ pattern, replacement string }{
	{"with config: `.*`", "(config not shown)"},
	{`line \[[0-9 ]*\] has invalid utf8 bytes.*`, "a line isn't valid UTF-8: save the file as UTF-8"},
	{`literal sources \[.*invalid literal source.*`, "a literal isn't of the form key=value"},
	{`(must specify one of patch and path) in\n.*`, "$1"},
	{`(patch and path can't be set at the same time)\n.*`, "$1"},
	{`(?:evalsymlink failure on|lstat) [^\[]*(\[the patch at [^\]]*\]).*`, "$1 isn't a valid patch"},
	{`(patch appears to be empty);.*`, "$1"},
	{`(missing [\w.]+ in object) \{\{([^{}]*)\}.*`, "$1 {$2}"},
	{`(roleRef cannot be found) in .*`, "$1"},
	{`(cannot be found in roleRef) .*`, "$1"},
	{`(no implemented strategic merge patch strategy for '[^']*').*`, "$1"},
	{`(is out of bounds) for value .*`, "$1"},
	{`: node contents:\n.*`, ""},
	{`\s*\*+ Too many possible referral targets.*`, ""},
	{`map\[string\]interface \{\}\{.*\}`, "an object"},
	{`&?yaml\.R?Node\{.*\}`, "a value"},
	{"(cannot unmarshal !!\\w+) `[^\n]*`", "$1"},
}

// scrubError removes the quoted input and the secrets from an error of kustomize.
func (r *reading) scrubError(err error) error {
	text := r.locatePatches(shortenConflict(err.Error()))
	for _, q := range quotations {
		text = regexp.MustCompile("(?s)"+q.pattern).ReplaceAllString(text, q.replacement)
	}
	return errors.New(mask.Scrub(text, r.secrets...))
}

// locatePatches replaces each quoted inline patch by its position.
func (r *reading) locatePatches(text string) string {
	for _, patch := range slices.Sorted(maps.Keys(r.inlinePatches)) {
		position := r.inlinePatches[patch]
		text = strings.ReplaceAll(text, fmt.Sprintf("[patch: %q]", patch), position)
		if strings.ContainsAny(patch, "\n{") { // patchesStrategicMerge takes an invalid patch for the name of a file
			text = strings.ReplaceAll(text, patch, position)
			text = strings.ReplaceAll(text, filepath.Clean(patch), position)
		}
	}
	return regexp.MustCompile(`\[patch: "(\\.|[^"\\])*"\]`).ReplaceAllString(text, "[an inline patch]")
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
