package planner

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// checkUnknownRecord guards an object whose label names a record that the run can't see, such as one in
// another namespace.
func checkUnknownRecord(_ context.Context, s *subject) error {
	const text = "its label names a record that this run can't find"
	label := applySetLabel(s.Live)
	writesUnrecorded := s.Untracked && s.Op.Writes()
	hasLabels := label != "" && s.label != ""
	switch {
	case !writesUnrecorded || !hasLabels || s.planner.OnlyAdopts || slices.Contains(s.record.ListApplySetIDs(), label):
	case s.record.Home != "" && !s.planner.AdoptApplied:
		advice := fmt.Sprintf(`first move that record with "state rename %s %[1]s --record-namespace %s"`,
			s.record.Address(), s.record.Home)
		s.RefuseUnless(plan.Adopt, text+": "+advice+", or use --adopt to take the object over in spite of that record and its lock")
	default:
		s.caution(plan.TypeOwnership, text+", so another team may still deploy it")
	}
	return nil
}
