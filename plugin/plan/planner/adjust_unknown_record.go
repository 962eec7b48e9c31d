package planner

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// checkUnknownRecord guards an object whose label names a record that the run can't see, such as one in
// another namespace.
func checkUnknownRecord(_ context.Context, t *target) error {
	const text = "its label names a record that this run can't find"
	label := applySetLabel(t.Live)
	switch {
	case !t.Untracked || !t.Op.Writes() || label == "" || t.label == "" || t.planner.OnlyAdopts || slices.Contains(t.record.ListApplySetIDs(), label):
	case t.record.Home != "" && !t.planner.AdoptApplied:
		t.SetOp(plan.OpRefuse, text+": use --adopt to take the object over")
	default:
		t.warn(text + ", so another team may still deploy it")
	}
	return nil
}
