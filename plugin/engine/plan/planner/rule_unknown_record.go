package planner

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// checkUnknownRecord guards an object whose label names a record that the run can't see, such as one in
// another namespace.
func checkUnknownRecord(_ context.Context, s *subject) (objectDecision, error) {
	const text = "its label names a record that this run can't find"
	label := applySetLabel(s.Live)
	writesUnrecorded := s.Ownership.Untracked && s.Op.Writes()
	hasLabels := label != "" && s.label != ""
	switch {
	case !writesUnrecorded || !hasLabels || slices.Contains(s.record.ListApplySetIDs(), label):
		return nil, nil
	case s.record.RecordNamespace != "" && !s.planner.AdoptApplied:
		advice := "use --adopt to take the object over in spite of that record and its lock"
		move := s.planner.Commands[s.Manifest].Move
		if move != "" {
			advice = fmt.Sprintf("let an administrator move that record with `%s`, or %s", move, advice)
		}
		return objectDecision{refuseUnless(plan.Adopt, text+": "+advice)}, nil
	}
	return objectDecision{remark(s.newCaution(plan.TypeOwnership, text+", so another team may still deploy it"))}, nil
}
