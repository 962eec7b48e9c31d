package output

import (
	"slices"
	"strings"
)

// Under prepares the patch of an older run for values that already have the patch of a newer run.
// The result changes no path that the newer run has written. Both runs may append to a list.
func (p ValuesPatch) Under(newer ValuesPatch, values map[string]any) ValuesPatch {
	var kept JSONPatch
	for _, step := range p.Steps {
		if !slices.ContainsFunc(newer.Steps, step.isCoveredBy) {
			kept = append(kept, step)
		}
	}
	patched, err := kept.Apply(values)
	if err != nil {
		return ValuesPatch{Steps: kept} // Apply reports the error to the caller
	}
	var repeated JSONPatch
	for _, step := range newer.Steps {
		if !slices.ContainsFunc(kept, step.isCoveredBy) {
			continue
		}
		if next, err := step.apply(patched); err == nil { // its path may no longer exist
			patched = next
			repeated = append(repeated, step)
		}
	}
	return ValuesPatch{Steps: append(kept, repeated...)}
}

// isCoveredBy reports whether another step writes the path of s, or a parent of that path.
func (s PatchStep) isCoveredBy(other PatchStep) bool {
	isAppend := strings.HasSuffix(other.Path, "/"+endOfList)
	return !isAppend && strings.HasPrefix(s.Path+"/", other.Path+"/")
}

// OperationsUnder prepares the operations of an older run for a cluster that already has those of a
// newer run. It skips objects that the newer run has replaced or deleted, and repeats newer merge
// patches. Other patches can't be repeated without the risk of a double effect.
func OperationsUnder(older, newer []Operation) []Operation {
	var kept []Operation
	for _, operation := range older {
		if !slices.ContainsFunc(newer, operation.isReplacedBy) {
			kept = append(kept, operation)
		}
	}
	for _, operation := range newer {
		if operation.Verb == MergePatchVerb && slices.ContainsFunc(kept, operation.hasSameTarget) {
			operation.IgnoreMissing = true
			kept = append(kept, operation)
		}
	}
	return kept
}

func (o Operation) isReplacedBy(other Operation) bool {
	if other.Deletes() {
		return o.Ref() == other.Ref()
	}
	writesAllFields := other.Verb == Create || other.Verb == CreateOrUpdate
	return writesAllFields && o.hasSameTarget(other)
}

func (o Operation) hasSameTarget(other Operation) bool {
	return o.Ref() == other.Ref() && o.Subresource == other.Subresource
}
