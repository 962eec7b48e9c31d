package planner

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// refuseClaimed refuses to change an object that another manifest tracks with different content,
// unless the user forces it. Both may track the object while their content is equal.
func refuseClaimed(_ context.Context, s *subject) (objectDecision, error) {
	return respectClaim(s, s.claim), nil
}

func respectClaim(s *subject, claim Claim) (d objectDecision) {
	onlyLabel := s.changesOnlyLabel()
	switch {
	case claim.Manifest == "" || s.isOtherEnvironment(claim):
	case s.Op == plan.OpNone || onlyLabel || s.planner.Policy.ForceConflicts:
		d = append(d, note(plan.Note(plan.TypeOwnership, "it is also in the record of manifest %s", claim)))
		if (s.Op == plan.OpUpdate && !onlyLabel) || s.Op == plan.OpReplace {
			d = append(d, takeFrom(claim.Address))
		}
	case s.Op.Writes():
		const advice = "remove the object from one of the two manifests, or take it over with --force-conflicts"
		d = append(d, refuseUnless(plan.ForceConflicts, fmt.Sprintf("manifest %s tracks the object with different content: %s", claim, advice)))
	}
	return d
}

// changesOnlyLabel reports whether a write would only give the object to another record.
func (s *subject) changesOnlyLabel() bool {
	changes := func(d plan.Difference) bool { return d.Verdict != plan.VerdictRelease }
	return (s.Op == plan.OpAdopt || (s.Op == plan.OpUpdate && len(s.Differences) > 0)) &&
		s.Request.Patch == nil &&
		!slices.ContainsFunc(s.Differences, changes)
}
