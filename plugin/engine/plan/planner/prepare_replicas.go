package planner

import (
	"context"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const leftToAutoscaler = "spec.replicas is left to the autoscaler"

// leaveReplicas leaves spec.replicas to an autoscaler. It also leaves a count that the strategy
// only sets at creation.
func leaveReplicas(ctx context.Context, s *subject) error {
	c := s.comparison
	p := replicasPath()
	desired := fields.Lookup(c.desired, p)
	live := fields.Lookup(c.live, p)
	switch {
	case s.Strategy.ReplicasOnCreation != nil:
		c.left = append(c.left, p)
	case !desired.OK && !live.OK:
	case !desired.OK && isCountHandedOver(c):
		c.left = append(c.left, p)
	case !desired.OK:
		keeps, err := mustKeepCount(ctx, s, live.V)
		if err != nil {
			return err
		}
		if keeps {
			s.Diff.LeftToCluster = append(s.Diff.LeftToCluster, p)
			edits := []fields.Edit{{Path: p, To: live}}
			s.edit(edits, edits)
		}
	case s.losesAutoscaler:
		c.autoscalerDeparted = true
	case !s.scaled && !isOwnedByAutoscaler(c.ownership):
		return leaveUnownedReplicas(ctx, s)
	case s.scaled || object.Equal(desired.V, live.V):
		s.AddFinding(plan.Note(plan.TypeComparison, "%s", leftToAutoscaler))
		c.left = append(c.left, p)
	default:
		exists, listErr := s.run.pods.HasAutoscaler(ctx, s.Ref)
		if err := checkAutoscalerRead(s, listErr); err != nil {
			return err
		}
		c.autoscalerDeparted = listErr == nil && !exists
		if !c.autoscalerDeparted {
			s.AddFinding(plan.Note(plan.TypeComparison, "%s", leftToAutoscaler))
			c.leave(p, "left to the autoscaler")
		}
	}
	return ctx.Err()
}

// isCountHandedOver reports whether an autoscaler has taken over a count that the last apply had set. It may do so between
// the plan and the write, and both plans must then be the same.
func isCountHandedOver(c *comparison) bool {
	p := replicasPath()
	return fields.Lookup(c.applied, p).OK && isOwnedByAutoscaler(c.ownership) && !compare.Holds(c.ownership.Owned(), p)
}

// leaveUnownedReplicas leaves a count without a manager if an autoscaler explains it. After a workload was scaled
// to zero, the server records no manager for any count from the scale subresource.
func leaveUnownedReplicas(ctx context.Context, s *subject) error {
	c := s.comparison
	p := replicasPath()
	count, hasCount := fields.Lookup(c.live, p).V.(int64)
	if !hasCount || object.Equal(fields.Lookup(c.desired, p).V, count) {
		return nil
	}
	hasManager := compare.Holds(c.ownership.OwnedOrAdopted().Union(c.ownership.Theirs()), p)
	// Files gain a count when they give up their autoscaler, which exists until the run prunes it.
	isNewInFiles := c.applied != nil && !fields.Lookup(c.applied, p).OK
	if hasManager || (isNewInFiles && count > 0) {
		return nil
	}
	isAutoscaled, err := s.run.pods.IsAutoscaledTo(ctx, s.Ref, count)
	if isAutoscaled {
		s.AddFinding(plan.Note(plan.TypeComparison, "%s", leftToAutoscaler))
		c.leave(p, "left to the autoscaler")
	}
	return checkAutoscalerRead(s, err)
}

// mustKeepCount reports whether an update must send the live count although the files have none. Until
// an autoscaler first scales the workload, this tool owns the count, and omitting it would reset it to 1.
func mustKeepCount(ctx context.Context, s *subject, live any) (keeps bool, err error) {
	c := s.comparison
	count := compare.Finding{Path: replicasPath()}
	if c.applied != nil && !fields.Lookup(c.applied, count.Path).OK {
		return compare.Holds(c.ownership.Owned(), count.Path), nil // an earlier run kept it
	}
	if len(c.ownership.Others(count)) > 0 || !compare.Holds(c.ownership.OwnedOrAdopted(), count.Path) {
		return false, nil
	}
	exists := s.scaled
	if !exists && !object.Equal(live, int64(1)) {
		exists, err = s.run.pods.HasAutoscaler(ctx, s.Ref)
	}
	if exists {
		s.AddFinding(plan.Note(plan.TypeComparison, "%s", leftToAutoscaler))
	}
	return exists, checkAutoscalerRead(s, err)
}

func isOwnedByAutoscaler(own compare.Ownership) bool {
	return slices.ContainsFunc(own.Entries, func(e compare.Owner) bool {
		return isAutoscaler(e.Author) && compare.Holds(e.Fields, replicasPath())
	})
}

// isAutoscaler reports whether a manager is kube-controller-manager or KEDA, through the scale subresource. KEDA
// itself scales up from zero.
func isAutoscaler(a compare.Author) bool {
	return a.Subresource == "scale" &&
		slices.Contains([]string{"kube-controller-manager", "keda", "keda-operator"}, a.Manager)
}

func replicasPath() fieldpath.Path { return fieldpath.MakePathOrDie("spec", "replicas") }
