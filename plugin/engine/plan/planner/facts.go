package planner

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// addFacts completes the differences of a planned object.
func addFacts(o *plan.Object) {
	var finder fields.Finder
	for i, d := range o.Differences {
		o.Differences[i].Origin = o.Desired.Position(finder.Locate(o.Desired.Body, d.At))
		o.Differences[i].RestartsPods = plan.RestartsPods(readAfter(o), d)
	}
}

// readAfter prefers the whole result, which also shows that another user has paused a workload.
func readAfter(o *plan.Object) map[string]any {
	if o.Diff.FullAfter != nil {
		return o.Diff.FullAfter
	}
	return o.Diff.After
}
