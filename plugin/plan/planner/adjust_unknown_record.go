package planner

import (
	"context"
	"fmt"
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
		advice := fmt.Sprintf(`first move that record with "state rename %s %[1]s --record-namespace %s"`, t.record.Address(), t.record.Home)
		t.RefuseUnless(plan.Adopt, text+": "+advice+", or use --adopt to take the object over in spite of that record and its lock")
	default:
		t.warn(text + ", so another team may still deploy it")
	}
	return nil
}
