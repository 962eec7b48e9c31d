package saved

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// reportChanges checks the part of a saved plan that people read against the new plan. States and
// times aren't compared. A change that was already made doesn't count.
func reportChanges(was, now *File) []string {
	if !was.reportsItsObjects() {
		return []string{"the report of the file doesn't match its objects"}
	}
	var out []string
	shown := map[object.Ref]report.Object{}
	for i, o := range was.Objects {
		shown[o.ref()] = was.Report.Objects[i]
	}
	for i, o := range now.Objects {
		old, found := shown[o.ref()]
		current := now.Report.Objects[i]
		added := findAdded(old.Dependents, current.Dependents)
		switch {
		case !found || o.Op == plan.OpNone:
		case added != nil:
			out = append(out, fmt.Sprintf("%s: deleting it now also deletes %s", o.ref(), added.Ref()))
		case !samePaths(old, current) || !sameValues(old, current, now.leftToCluster[o.ref()]):
			out = append(out, fmt.Sprintf("%s: the report of the file shows another change", o.ref()))
		}
	}
	return out
}

// reportsItsObjects reports whether the report has the objects and operations of the file, and a
// summary of them.
func (f *File) reportsItsObjects() bool {
	return f.Report != nil && slices.EqualFunc(f.Objects, f.Report.Objects, func(o Object, r report.Object) bool {
		return o.Kind == r.Kind && o.Namespace == r.Namespace && o.Name == r.Name && o.Op == r.Op
	}) && f.Report.SummarisesItsOps()
}

// findAdded returns a dependent that the saved plan doesn't have. Pods are replaced all the time.
func findAdded(was, now []plan.Dependent) *plan.Dependent {
	for _, d := range now {
		if d.Kind != kinds.Pod.Kind && !slices.Contains(was, d) {
			return &d
		}
	}
	return nil
}

func samePaths(a, b report.Object) bool {
	return slices.EqualFunc(a.Differences, b.Differences, func(x, y plan.Difference) bool {
		return x.Path == y.Path && x.Verdict == y.Verdict
	})
}

// sameValues compares the values of the differences, and the written object without the fields that
// are left to the cluster. It skips values that were added by hand, since the run doesn't write them.
func sameValues(a, b report.Object, left []fieldpath.Path) bool {
	for _, d := range b.Differences {
		if d.Added {
			left = append(slices.Clip(left), d.At)
		}
	}
	shown, _ := fillMarks(a.After, b.After).(map[string]any) // a path only finds an item whose key is visible
	current, _ := fillMarks(b.After, a.After).(map[string]any)
	if !sameMasked(fields.Remove(shown, left...), fields.Remove(current, left...)) {
		return false
	}
	return slices.EqualFunc(a.Differences, b.Differences, func(x, y plan.Difference) bool {
		return y.Added || (sameMasked(x.Live, y.Live) && sameMasked(x.Desired, y.Desired))
	})
}

// fillMarks returns a copy of a value in which each mark is replaced by the other version's value at its place.
func fillMarks(value, other any) any {
	switch v := value.(type) {
	case map[string]any:
		out := maps.Clone(v)
		for key, item := range v {
			out[key] = fillMarks(item, object.Child(other, key))
		}
		return out
	case []any:
		others, _ := other.([]any)
		if len(others) != len(v) {
			return v
		}
		out := slices.Clone(v)
		for i, item := range v {
			out[i] = fillMarks(item, others[i])
		}
		return out
	}
	if mask.IsMark(value) && other != nil {
		return other
	}
	return value
}

// sameMasked compares values as their JSON. A mark equals any value, since the digests cover the masked values, and
// two versions of the plugin may mask different ones.
func sameMasked(a, b any) bool {
	a = fillMarks(a, b)
	b = fillMarks(b, a)
	encode := func(value any) string {
		data, err := json.Marshal(value)
		var rounded any // a file is read with float64
		if err != nil || json.Unmarshal(data, &rounded) != nil {
			return ""
		}
		data, _ = json.Marshal(rounded) // it was just decoded
		return string(data)
	}
	return encode(a) == encode(b)
}
