package planner

import (
	"context"
	"fmt"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// leaveExpandedSize leaves the size of a claim to the cluster, if another user expanded it beyond the
// size in the files. A claim can't shrink, so the server would refuse every update of it.
func leaveExpandedSize(_ context.Context, s *subject) (objectDecision, error) {
	desired, live, isLarger := findLargerSize(s)
	if !isLarger {
		return nil, nil
	}
	c := s.comparison
	p := sizePath()
	// The files may also ask for less than they applied. The server refuses that, as it should.
	isOfOthers := len(c.ownership.AllButUs(compare.Finding{Path: p})) > 0 && !compare.Holds(c.ownership.Owned(), p)
	if !isOfOthers && !object.IsLargerQuantity(live, c.finder.Lookup(c.applied, p).V) {
		return nil, nil
	}
	const format = "the PVC was expanded to %v in the cluster, and the files have %v. It keeps its size: copy that size into the files"
	return leaveSize(s, fmt.Sprintf(format, live, desired)), nil
}

// keepClaimSize is leaveExpandedSize for a rollback, which also meets the expansions of later revisions.
func keepClaimSize(_ context.Context, s *subject) (objectDecision, error) {
	desired, live, isLarger := findLargerSize(s)
	if !isLarger {
		return nil, nil
	}
	return leaveSize(s, fmt.Sprintf("the PVC can't shrink to %v, so it keeps %v", desired, live)), nil
}

// findLargerSize reports whether the object is a PVC that is larger than desired.
func findLargerSize(s *subject) (desired, live any, isLarger bool) {
	if s.Ref.GroupKind() != kinds.PersistentVolumeClaim {
		return nil, nil, false
	}
	desired = fields.Lookup(s.comparison.desired, sizePath()).V
	live = fields.Lookup(s.comparison.live, sizePath()).V
	return desired, live, object.IsLargerQuantity(live, desired)
}

func leaveSize(s *subject, caution string) objectDecision {
	return objectDecision{
		leave(sizePath()),
		explainLeft(sizePath(), "the PVC was expanded in the cluster, and can't shrink"),
		remark(s.newCaution(plan.TypeInput, caution)),
	}
}

func sizePath() fieldpath.Path {
	return fieldpath.MakePathOrDie("spec", "resources", "requests", "storage")
}
