package printers

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

// RefusalLines returns the escaped reasons of the refused and failed objects, for the outputs that
// only list objects.
func RefusalLines(r *report.Plan) []string {
	var lines []string
	names := Names{}.With(ListRefs(r)...)
	for _, o := range r.Objects {
		word := "refused"
		if o.Op == plan.OpError {
			word = "failed"
		} else if !o.Op.IsRefusal() {
			continue
		}
		lines = append(lines, strings.TrimSuffix(word+": "+names.Object(NewRef(o.APIVersion, o.Kind, o.Namespace, o.Name))+": "+CleanParagraph(o.Reason, "    "), ": "))
		switch {
		case o.Op == plan.OpRefuse && o.CountVerdict(plan.VerdictConflict) > 0:
			lines = append(lines, "    to resolve: copy the live value into the files, or overwrite it with --force-conflicts")
		case o.Op == plan.OpBlocked && o.CountVerdict(plan.VerdictImmutable) > 0:
			lines = append(lines, "    "+RecreateNote(o))
		}
	}
	return lines
}
