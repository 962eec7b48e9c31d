package recording

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// DescribeValues returns an act for each value that the patch of the run changes.
func (r Run) DescribeValues() []report.Act {
	m := newMasker(r.Result)
	var acts []report.Act
	for _, change := range r.listValueChanges(r.newValuesMasker(m)) {
		acts = append(acts, report.Act{
			Hook:    r.Request.Hook.ID,
			Verb:    report.ActSet,
			Target:  m.Scrub(change.Path),
			Content: m.Scrub(change.Old + " → " + change.New),
		})
	}
	return acts
}

// Write is an operation that has sent a successful write request for an object.
type Write struct {
	Operation output.Operation
	Ref       object.Ref
}

// DescribeWrites returns an act for each write of a run.
func DescribeWrites(result hook.Result, writes []Write) []report.Act {
	if len(writes) == 0 {
		return nil
	}
	m := newMasker(result)
	var acts []report.Act
	for _, w := range writes {
		act := report.Act{Hook: result.Hook.ID, Verb: report.ActWrote, Target: m.Scrub(w.Ref.Brief())}
		if result.HasRead(w.Ref) { // its name only counts as secret because a filter on Secrets has returned it
			act.Target = w.Ref.Brief()
		}
		switch {
		case w.Operation.Deletes():
			act.Verb = report.ActDeleted
		case !mask.IsSecretKind(w.Ref.Kind):
			act.Content = m.Scrub(describeContent(m, w.Operation))
		}
		acts = append(acts, act)
	}
	return acts
}

// describeContent lists the fields of an object or of a merge patch. In other patches, the masker can't
// see which field gets a value.
func describeContent(m mask.Masker, o output.Operation) string {
	body := o.MergePatch
	if o.Object != nil {
		body = maps.Clone(m.Object(o.Object))
		for _, key := range []string{"apiVersion", "kind", "metadata"} {
			delete(body, key)
		}
	}
	leaves := report.Leaves(mask.ScrubValue(m, mask.HideNamed(body)))
	var fields []string
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		fields = append(fields, path+"="+report.ValueText(leaves[path].Value))
	}
	return strings.Join(fields, ", ")
}
