package planner

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// refuseClaimed refuses to change an object that another manifest tracks with different content,
// unless the user forces it. Both may track the object while their content is equal.
func refuseClaimed(_ context.Context, t *target) error {
	respectClaim(t, t.claim)
	return nil
}

func respectClaim(t *target, claim Claim) {
	onlyLabel := t.changesOnlyLabel()
	switch {
	case claim.Manifest == "" || t.isOtherEnvironment(claim):
	case t.Op == plan.OpNone || onlyLabel || t.planner.Policy.ForceConflicts:
		t.note("it is also in the record of manifest " + claim.String())
		if (t.Op == plan.OpUpdate && !onlyLabel) || t.Op == plan.OpReplace {
			t.TakenFrom = []state.Address{claim.Address}
		}
	case t.Op.Writes():
		t.RefuseUnless(plan.ForceConflicts, fmt.Sprintf("manifest %s tracks the object with different content: remove the object from one of the two manifests, or take it over with --force-conflicts", claim))
	}
}

// changesOnlyLabel reports whether a write would only give the object to another record.
func (t *target) changesOnlyLabel() bool {
	changes := func(d plan.Difference) bool { return d.Verdict != plan.VerdictRelease }
	return (t.Op == plan.OpAdopt || (t.Op == plan.OpUpdate && len(t.Differences) > 0)) && t.Patch == nil && !slices.ContainsFunc(t.Differences, changes)
}
