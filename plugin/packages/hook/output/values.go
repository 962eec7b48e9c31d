package output

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// The environment variables with the paths of the files that hooks write.
const (
	ValuesPatchFile   = "VALUES_JSON_PATCH_PATH"
	SettingsPatchFile = "CONFIG_VALUES_JSON_PATCH_PATH"
	OperationsFile    = "KUBERNETES_PATCH_PATH"
	MetricsFile       = "METRICS_PATH"
)

// ValuesPatch is a change of values with the steps add, remove and replace. Adding null sets
// the value to null.
type ValuesPatch struct{ Steps JSONPatch }

// ParseValuesPatch parses the values patch of a hook. The data is a sequence of lists of steps
// and single steps.
func ParseValuesPatch(data []byte) (ValuesPatch, error) {
	f := newFaults(ValuesPatchFile, yamlio.JSON)
	var patch ValuesPatch
	for i, d := range f.documents(data) {
		at := fmt.Sprintf("patch %d", i+1)
		if d.Root.Kind == yamlio.MappingNode {
			patch.Steps = append(patch.Steps, f.patchStep(d.Root, at, OpAdd, OpRemove, OpReplace))
			continue
		}
		patch.Steps = append(patch.Steps, f.patchSteps(d.Root, at, OpAdd, OpRemove, OpReplace)...)
	}
	for i, step := range patch.Steps {
		if step.Path == "" && f.Findings() == 0 {
			f.fail(fmt.Sprintf("step %d", i+1), "the path is empty: it would %s all values", step.Op)
		}
	}
	if err := f.err(); err != nil {
		return ValuesPatch{}, err
	}
	return patch, nil
}

// CheckSettingsPatch returns an error if a hook changes settings, because only the user changes
// them. Patches without steps are valid, because hooks write them if they change nothing.
func CheckSettingsPatch(data []byte) error {
	documents, err := yamlio.Parse(data, SettingsPatchFile, yamlio.JSON)
	hasSteps := func(d yamlio.Document) bool { return d.Root.Kind != yamlio.SequenceNode || len(d.Root.Content) > 0 }
	if err == nil && !slices.ContainsFunc(documents, hasSteps) {
		return nil
	}
	return yamlio.NewError([]yamlio.Finding{{
		File: SettingsPatchFile,
		Text: "settings are read-only for the hooks of an application: leave this file empty, and change values through " + ValuesPatchFile,
	}})
}

// Empty reports whether the patch has no steps.
func (p ValuesPatch) Empty() bool { return len(p.Steps) == 0 }

// Apply applies a patch that a hook has just written. If a path doesn't exist, it returns an
// error and no values.
func (p ValuesPatch) Apply(values map[string]any) (map[string]any, error) {
	next, err := p.Steps.Apply(values)
	if err != nil {
		return nil, fmt.Errorf("values patch: %w", err)
	}
	return asValues(next)
}

// Replay applies an earlier patch to other values, such as those of new settings. It skips
// steps whose path no longer exists. The second result is the number of skipped steps.
func (p ValuesPatch) Replay(values map[string]any) (map[string]any, int, error) {
	var next any = values
	skipped := 0
	for i, step := range p.Steps {
		after, err := step.apply(next)
		var absent *absentError
		switch {
		case errors.As(err, &absent):
			skipped++
		case err != nil:
			return nil, 0, fmt.Errorf("values patch: step %d (%s %s): %w", i+1, step.Op, step.Path, err)
		default:
			next = after
		}
	}
	out, err := asValues(next)
	return out, skipped, err
}

// asValues checks that the result is still a mapping. The parser already rejects steps that
// replace all values.
func asValues(value any) (map[string]any, error) {
	values, ok := value.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("values patch: values became %s", object.TypeName(value))
	}
	return values, nil
}

// Join concatenates patches, and drops steps that a later step overrides. Without that, a hook
// that writes the same patch every minute would make the list grow. Replaying the result has
// the same effect as replaying all patches.
func Join(patches ...ValuesPatch) ValuesPatch {
	var all JSONPatch
	for _, p := range patches {
		all = append(all, p.Steps...)
	}
	paths := make([]pointer, len(all))
	for i, step := range all {
		paths[i], _ = parsePointer(step.Path) // checked when it was parsed
	}
	kept := make(JSONPatch, 0, len(all))
	for i, step := range all {
		if !isOverwritten(paths[i], all[i+1:], paths[i+1:]) {
			kept = append(kept, step)
		}
	}
	return ValuesPatch{Steps: kept}
}

// isOverwritten reports whether a later step overwrites or removes the value at a path in any case.
// It returns false for paths that may lead into a list, because list indexes change.
func isOverwritten(path pointer, later JSONPatch, paths []pointer) bool {
	if path.mayIndex() {
		return false
	}
	for i, next := range later {
		if paths[i].mayIndex() && paths[i].isWithin(path) {
			return false // this step may need the list at path
		}
		// A replace fails if the path doesn't exist, so the earlier step is needed.
		if next.Op != OpReplace && !paths[i].mayIndex() && path.isWithin(paths[i]) {
			return true
		}
	}
	return false
}

// By returns the patch with a hook as the author of all steps.
func (p ValuesPatch) By(hook string) ValuesPatch {
	steps := slices.Clone(p.Steps)
	for i := range steps {
		steps[i].Hook = hook
	}
	return ValuesPatch{Steps: steps}
}

// Author returns the hook of the last step that changes the value at a path, or "".
func (p ValuesPatch) Author(path []string) string {
	for _, step := range slices.Backward(p.Steps) {
		at, _ := parsePointer(step.Path) // checked when it was parsed
		if at.isWithin(path) || pointer(path).isWithin(at) {
			return step.Hook
		}
	}
	return ""
}
