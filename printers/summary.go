package printers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// infoWidth is the width of the column with reconcile information, as in kapp.
const infoWidth = 35

// summary prints kapp's table and the number of operations. The table contains objects
// with an operation or a wait, and failed objects. It is sorted by namespace, name and
// kind.
func (p *printer) summary(r *report.Plan) {
	t := &table{
		header: []string{"Namespace", "Name", "Kind", "Age", "Op", "Op st.", "Wait to", "Rs", "Ri"},
		wrap:   map[int]int{8: infoWidth},
	}
	for _, o := range listed(r.Objects) {
		t.add(p.summaryCells(o)...)
	}
	t.ditto()

	p.part()
	if len(t.rows) > 0 {
		p.line("Changes")
		p.line()
		t.print(p)
		p.line()
	}
	p.line("Op:      ", opCounts(r.Summary))
	p.line("Wait to: ", waitCounts(r.Summary))
}

// listed returns the sorted objects for the table. An unchanged object only has a state
// if it has failed.
func listed(objects []report.Object) []report.Object {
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

func (p *printer) summaryCells(o report.Object) []cell {
	namespace := cleanCell(o.Namespace)
	if namespace == "" && !o.ScopeUnknown {
		namespace = "(cluster)"
	}
	age := ""
	if o.Created != nil {
		age = duration.HumanDuration(p.o.Now.Sub(*o.Created))
	}
	state := cell{text: cleanCell(o.State)}
	if o.State != "" && o.State != "ok" {
		state.color = p.paint.bad
	}
	return []cell{
		{text: namespace},
		{text: cleanCell(o.Name)},
		{text: cleanCell(o.Kind)},
		{text: age},
		{text: cleanCell(string(o.Op)), color: p.paint.op(o.Op)},
		{text: cleanCell(o.OpStrategy)},
		{text: cleanCell(o.WaitTo)},
		state,
		{text: cleanCell(o.Info)},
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
	lines := noteLines(r, p.o.ShowIgnored)
	if len(lines) == 0 && p.o.Concludes && !r.Differs() {
		lines = []string{"No differences."}
	}
	if len(lines) == 0 {
		return
	}
	p.part()
	p.line(strings.Join(lines, "\n"))
}

func noteLines(r *report.Plan, showIgnored bool) []string {
	var lines []string
	byRules := hiddenByRules(r.Objects)
	for _, hidden := range []struct {
		n   int
		who string
	}{{r.Summary.Hidden - byRules, "the server undoes"}, {byRules, "rules leave to the cluster"}} {
		if hidden.n > 0 && !showIgnored {
			lines = append(lines, fmt.Sprintf("%s that %s %s hidden (--show-ignored)", wording.Count(hidden.n, "difference"), hidden.who, verbFor(hidden.n)))
		}
	}
	if unverified(r.Objects) > 0 {
		lines = append(lines, unverifiedLine(r))
	}
	if n := r.Summary.Omitted; n > 0 {
		lines = append(lines, "not selected: "+wording.Count(n, "changed object"))
	}
	for _, only := range r.RecordOnly {
		lines = append(lines, fmt.Sprintf("record only: manifest %s: %s", cleanCell(only.Manifest), cleanParagraph(only.Reason, "    ")))
	}
	for _, l := range r.Leftover {
		lines = append(lines, leftoverLine(l))
	}
	if i := slices.IndexFunc(r.Objects, report.Object.IsChartSecretChanged); i >= 0 {
		lines = append(lines, "hint: a chart changes Secret "+cleanCell(r.Objects[i].Name)+
			". If you didn't change it, the chart may generate random values on every run: set them in the chart's values")
	}
	return lines
}

func unverifiedLine(r *report.Plan) string {
	return "not verified by the server: " + wording.Count(unverified(r.Objects), "object")
}

func verbFor(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// hiddenByRules counts the differences that are hidden because of a rule.
func hiddenByRules(objects []report.Object) int {
	n := 0
	for _, o := range objects {
		for _, d := range o.Hidden {
			if d.Verdict == plan.VerdictLeft {
				n++
			}
		}
	}
	return n
}

func unverified(objects []report.Object) int {
	n := 0
	for _, o := range objects {
		if o.Unverified != "" {
			n++
		}
	}
	return n
}

func leftoverLine(l plan.Leftover) string {
	why := "removed from the files; --prune deletes"
	if l.Reason != "" {
		why = "removed from the files; " + cleanParagraph(l.Reason, "    ")
	}
	if l.Destroy {
		why = cleanParagraph(l.Reason, "    ")
	}
	text := "left over: " + title(l.Kind, l.Name, l.APIVersion, l.Namespace)
	if l.Manifest != "" {
		text += " manifest: " + cleanCell(l.Manifest)
	}
	return text + " (" + why + ")"
}
