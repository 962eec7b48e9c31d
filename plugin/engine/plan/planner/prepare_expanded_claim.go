package planner

import (
	"context"
	"fmt"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// leaveExpandedSize leaves the size of a claim to the cluster, if another user expanded it beyond the
// size in the files. A claim can't shrink, so the server would refuse every update of it.
func leaveExpandedSize(_ context.Context, s *subject) error {
	if s.Ref.GroupKind() != kinds.PersistentVolumeClaim {
		return nil
	}
	c := s.comparison
	p := fieldpath.MakePathOrDie("spec", "resources", "requests", "storage")
	desired := c.finder.Lookup(c.desired, p)
	applied := c.finder.Lookup(c.applied, p)
	live := c.finder.Lookup(c.live, p)
	// The files may also ask for less than they applied. The server refuses that, as it should.
	isExpanded := c.policy.Restores || object.IsLargerQuantity(live.V, applied.V) ||
		(len(c.ownership.AllButUs(compare.Finding{Path: p})) > 0 && !compare.Holds(c.ownership.Owned(), p))
	if isExpanded && object.IsLargerQuantity(live.V, desired.V) {
		c.leave(p, "the PVC was expanded in the cluster, and can't shrink")
		if c.policy.Restores {
			s.addCaution(plan.TypeInput, fmt.Sprintf("the PVC can't shrink to %v, so it keeps %v", desired.V, live.V))
			return nil
		}
		s.addCaution(plan.TypeInput, fmt.Sprintf("the PVC was expanded to %v in the cluster, and the files have %v. It keeps its size: copy that size into the files",
			live.V, desired.V))
	}
	return nil
}
