package recording

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// DescribeValues returns an act for each value that the patch of the run changes. showsSecrets unmasks
// the contents, but not the targets.
func (r Run) DescribeValues(showsSecrets bool) []report.Act {
	m := newMasker(r.Result)
	var acts []report.Act
	for _, change := range r.listValueChanges(r.newValuesMasker(m)) {
		act := report.Act{
			Hook:    r.Request.Hook.ID,
			Verb:    report.ActSet,
			Target:  m.Scrub(change.Path),
			Content: m.Scrub(change.Old + " → " + change.New),
			Digest:  sha256.Sum256([]byte(change.UnmaskedNew)),
		}
		if showsSecrets {
			act.Content = change.UnmaskedOld + " → " + change.UnmaskedNew
		}
		acts = append(acts, act)
	}
	return acts
}

// Write is an operation that has sent a successful write request for an object.
type Write struct {
	Operation output.Operation
	Ref       object.Ref
}

// DescribeWrites returns an act for each write of a run. showsSecrets unmasks the contents, but not the targets.
func DescribeWrites(result hook.Result, writes []Write, showsSecrets bool) []report.Act {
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
		case showsSecrets:
			unmasked := m
			unmasked.Show = true
			act.Content = describeFields(selectContent(w.Operation, unmasked))
		case !mask.IsSecretKind(w.Ref.Kind):
			content := mask.HideNamed(selectContent(w.Operation, m))
			act.Content = m.Scrub(describeFields(mask.ScrubValue(m, content)))
		}
		acts = append(acts, act)
	}
	return acts
}

// selectContent returns the fields of an object or of a merge patch. In other patches, the masker can't
// see which field gets a value.
func selectContent(o output.Operation, m mask.Masker) map[string]any {
	if o.Object == nil {
		return o.MergePatch
	}
	body := maps.Clone(m.Object(o.Object))
	for _, key := range []string{"apiVersion", "kind", "metadata"} {
		delete(body, key)
	}
	return body
}

func describeFields(body map[string]any) string {
	leaves := report.Leaves(body)
	var fields []string
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		fields = append(fields, path+"="+report.ValueText(leaves[path].Value))
	}
	return strings.Join(fields, ", ")
}
