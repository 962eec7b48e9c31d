package rollback

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Charts put a checksum of their Secret on the Pod template, so that new values restart the Pods. If a rollback keeps
// the current values, the Pods must not get the checksum of the earlier ones. The run that restores those values would
// then restart nothing.

// keptSuffix makes a checksum that no files have.
const keptSuffix = "-kept"

var (
	checksumKey = regexp.MustCompile(`(?i)checksum|hash|sha256`)
	sourceKey   = regexp.MustCompile(`(?i)git|commit|image`)
	sha256Text  = regexp.MustCompile(`^[0-9a-f]{64}$`)
)

// listChecksums returns the annotations of a Pod template that may be checksums of its configuration.
func listChecksums(ref object.Ref, body map[string]any) (keys []string) {
	if !kinds.FindWorkload(ref.GroupKind()).RollsOut {
		return nil
	}
	for key, value := range readPodAnnotations(ref, body) {
		text, _ := value.(string)
		looksLikeChecksum := checksumKey.MatchString(key) || sha256Text.MatchString(text)
		if looksLikeChecksum && !sourceKey.MatchString(key) && !mask.IsKeyed(value) {
			keys = append(keys, key)
		}
	}
	return keys
}

func readPodAnnotations(ref object.Ref, body map[string]any) map[string]any {
	return fields.MapAt(kinds.Template(ref, body), "metadata", "annotations")
}

// followChecksums keeps the earlier checksums from workloads that use kept secret values.
func (r *Restoration) followChecksums(live map[object.Ref]Live) {
	kept := r.listKeptSecrets()
	for i, o := range r.Objects {
		keys := listChecksums(o.Ref(), o.Body)
		if len(kept) == 0 || len(keys) == 0 {
			continue
		}
		used := links.ListTargets(o.Ref(), o.Body, func(l links.Link) bool {
			return isSecret(l.Target) || l.Target.Kind == kinds.ConfigMap.Kind
		})
		if !slices.ContainsFunc(used, func(ref object.Ref) bool { return slices.Contains(kept, ref) }) {
			continue
		}
		r.Objects[i].Body = object.Copy(o.Body)
		desired := readPodAnnotations(o.Ref(), r.Objects[i].Body)
		current := readPodAnnotations(o.Ref(), live[o.Ref()].Body)
		needsRestart := slices.ContainsFunc(used, r.isRolledBack)
		for _, key := range keys {
			desired[key] = chooseChecksum(fields.TextAt(desired, key), fields.TextAt(current, key), needsRestart)
		}
	}
}

// chooseChecksum keeps the current checksum, unless it may also stand for configuration that the rollback changes.
func chooseChecksum(earlier, current string, needsRestart bool) string {
	if earlier == current || (current != "" && !needsRestart) {
		return current
	}
	return earlier + keptSuffix
}

// isRolledBack reports whether the rollback gives an object other content than the record has.
func (r *Restoration) isRolledBack(ref object.Ref) bool {
	now, _ := r.destination.Record.Find(ref)
	for _, e := range r.destination.Entries {
		if e.Key.Ref() == ref {
			return !slices.Contains(r.Kept, ref) && !strings.HasPrefix(now.ContentHash, e.ContentHash)
		}
	}
	return false
}
