package text

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// infoWidth is the width of the column with reconcile information, as in kapp.
const infoWidth = 35

// summary prints kapp's table and the number of operations. The table contains objects
// with an operation or a wait, and failed objects. It is sorted by namespace, name and
// kind.
func (p *printer) summary(r *report.Plan) {
	t := &printers.Table{
		Header: []string{"Namespace", "Name", "Kind", "Age", "Op", "Op st.", "Wait to", "Rs", "Ri"},
		Wrap:   map[int]int{8: infoWidth},
	}
	for _, o := range selectTableRows(r.Objects) {
		t.Add(p.summaryCells(o)...)
	}
	t.Ditto()

	p.Part()
	if len(t.Rows) > 0 {
		p.Line("Changes")
		p.Line()
		p.Table(t)
		p.Line()
	}
	p.Line("Op:      ", opCounts(r.Summary))
	p.Line("Wait to: ", waitCounts(r.Summary))
}

// selectTableRows returns the sorted objects for the table. An unchanged object only has a state
// if it has failed.
func selectTableRows(objects []report.Object) []report.Object {
	var out []report.Object
	for _, o := range objects {
		if o.Op != plan.OpNone || o.WaitTo != "" || o.State != "" {
			out = append(out, o)
		}
	}
	slices.SortStableFunc(out, func(a, b report.Object) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.APIVersion, b.APIVersion))
	})
	return out
}

func (p *printer) summaryCells(o report.Object) []printers.Cell {
	namespace := o.Namespace
	if namespace == "" && !o.ScopeUnknown {
		namespace = "(cluster)"
	}
	age := ""
	if o.Created != nil {
		age = duration.HumanDuration(p.Options.Now.Sub(*o.Created))
	}
	state := printers.Cell{Text: o.State}
	if o.State != "" && o.State != "ok" {
		state.Color = p.Paint.Bad
	}
	return []printers.Cell{
		{Text: namespace},
		{Text: o.Name},
		{Text: o.Kind},
		{Text: age},
		{Text: string(o.Op), Color: p.Paint.ForOp(o.Op)},
		{Text: o.OpStrategy},
		{Text: o.WaitTo},
		state,
		{Text: o.Info},
	}
}

// opCounts formats the numbers of operations as in kapp. Operations that kapp doesn't
// have are only added if their number isn't zero.
func opCounts(s report.Summary) string {
	text := fmt.Sprintf("%d create, %d delete, %d update, %d noop, %d exists",
		s.Create, s.Delete, s.Update, s.Noop, s.Exists)
	for _, more := range []struct {
		n    int
		word string
	}{
		{s.Adopt, "adopt"},
		{s.Replace, "replace"},
		{s.Refused, "refused"},
		{s.Blocked, "blocked"},
		{s.Skip, "skip"},
		{s.Failed, "failed"},
	} {
		if more.n > 0 {
			text += fmt.Sprintf(", %d %s", more.n, more.word)
		}
	}
	return text
}

func waitCounts(s report.Summary) string {
	return fmt.Sprintf("%d reconcile, %d delete, %d noop", s.Reconcile, s.WaitGone, s.WaitNoop)
}

// notes prints information that is neither in the blocks nor in the table: hidden
// differences, changes that only affect records, and leftover objects.
func (p *printer) notes(r *report.Plan) {
	lines := append(printers.AddedLines(r.Added, cmp.Or(r.AddedRemedy, printers.RemoveAddedInPlan)), printers.NoteLines(r, p.Options)...)
	lines = append(lines, printers.EffectLines(r.Effects, p.Options.Explain)...)
	if len(lines) == 0 && p.Options.Concludes && !r.Differs() && r.Remarks.Count(plan.TypeRemovedManifest) == 0 {
		lines = []string{"No differences."}
	}
	if len(lines) == 0 {
		return
	}
	p.Part()
	p.Text(strings.Join(lines, "\n"))
}
