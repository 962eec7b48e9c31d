package planner

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// addFacts completes the differences of a planned object.
func addFacts(o *plan.Object) {
	var finder fields.Finder
	after := o.Diff.FullAfter // it also shows that another user has paused the workload
	if after == nil {
		after = o.Diff.After
	}
	for i, d := range o.Differences {
		o.Differences[i].Origin = o.Desired.Position(finder.Locate(o.Desired.Body, d.At))
		o.Differences[i].RestartsPods = plan.RestartsPods(after, d)
	}
}
