package planner

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

func noteAutoscaler() change {
	return note(plan.Note(plan.TypeComparison, "spec.replicas is left to the autoscaler"))
}

// leaveOtherCount is the decision about a live count that an autoscaler has set.
func leaveOtherCount() objectDecision {
	return objectDecision{noteAutoscaler(), leave(replicasPath()), explainLeft(replicasPath(), "left to the autoscaler")}
}

// leaveReplicas leaves spec.replicas to an autoscaler. It also leaves a count that the strategy
// only sets at creation.
func leaveReplicas(ctx context.Context, s *subject) (objectDecision, error) {
	c := s.comparison
	p := replicasPath()
	desired := fields.Lookup(c.desired, p)
	live := fields.Lookup(c.live, p)
	switch {
	case s.earlierCount.OK && !s.scaled:
		return restoreCount(s, live), nil
	case s.Strategy.ReplicasOnCreation != nil:
		return objectDecision{leave(p)}, nil
	case !desired.OK && !live.OK:
		return nil, nil
	case !desired.OK && isCountHandedOver(c):
		return objectDecision{leave(p)}, nil
	case !desired.OK:
		return keepOwnedCount(ctx, s, live)
	case s.losesAutoscaler:
		return objectDecision{overruleAutoscaler}, nil
	case !s.scaled && !isOwnedByAutoscaler(c.ownership):
		return leaveUnownedReplicas(ctx, s)
	case s.scaled || object.Equal(desired.V, live.V):
		return objectDecision{noteAutoscaler(), leave(p)}, nil
	}
	exists, err := s.run.pods.HasAutoscaler(ctx, s.Ref)
	if err == nil && !exists {
		return objectDecision{overruleAutoscaler}, nil
	}
	return checkAutoscalerRead(s, leaveOtherCount(), err)
}

// restoreCount returns to the count from before a failed run. The recorded one may be lower, because of an edit by hand. A
// count that a person has set since stays. One without a manager may be a person's, so it is neither cut nor raised from zero.
func restoreCount(s *subject, live fields.Value) objectDecision {
	own := s.comparison.ownership
	p := replicasPath()
	count, _ := live.V.(int64)
	earlier, _ := s.earlierCount.V.(int64)
	isByOthers := len(own.Others(compare.Finding{Path: p})) > 0 && !isOwnedByAutoscaler(own)
	mayBeByHand := !hasCountManager(own) && (count > earlier || count == 0)
	if isByOthers || mayBeByHand || count == earlier {
		return objectDecision{leave(p)}
	}
	edits := []fields.Edit{{Path: p, To: s.earlierCount}}
	return objectDecision{overruleAutoscaler, edit(edits, edits)}
}

// isCountHandedOver reports whether an autoscaler has taken over a count that the last apply had set. It may do so between
// the plan and the write, and both plans must then be the same.
func isCountHandedOver(c *comparison) bool {
	p := replicasPath()
	return fields.Lookup(c.applied, p).OK && isOwnedByAutoscaler(c.ownership) && !compare.Holds(c.ownership.Owned(), p)
}

// leaveUnownedReplicas leaves a count without a manager if an autoscaler explains it.
func leaveUnownedReplicas(ctx context.Context, s *subject) (objectDecision, error) {
	c := s.comparison
	p := replicasPath()
	count, hasCount := fields.Lookup(c.live, p).V.(int64)
	if !hasCount || object.Equal(fields.Lookup(c.desired, p).V, count) {
		return nil, nil
	}
	// Files gain a count when they give up their autoscaler, which exists until the run prunes it.
	isNewInFiles := c.applied != nil && !fields.Lookup(c.applied, p).OK
	if hasCountManager(c.ownership) || (isNewInFiles && count > 0) {
		return nil, nil
	}
	isAutoscaled, err := s.run.pods.IsAutoscaledTo(ctx, s.Ref, count)
	if !isAutoscaled {
		return checkAutoscalerRead(s, nil, err)
	}
	return checkAutoscalerRead(s, leaveOtherCount(), err)
}

// keepOwnedCount makes an update send the live count although the files have none. Until
// an autoscaler first scales the workload, this tool owns the count, and omitting it would reset it to 1.
func keepOwnedCount(ctx context.Context, s *subject, live fields.Value) (_ objectDecision, err error) {
	c := s.comparison
	count := compare.Finding{Path: replicasPath()}
	edits := []fields.Edit{{Path: count.Path, To: live}}
	keep := objectDecision{exempt(count.Path), edit(edits, edits)}
	isOmitted := c.applied != nil && !fields.Lookup(c.applied, count.Path).OK
	if isOmitted && compare.Holds(c.ownership.Owned(), count.Path) { // an earlier run kept it
		return keep, nil
	}
	if isOmitted || len(c.ownership.Others(count)) > 0 || !compare.Holds(c.ownership.OwnedOrAdopted(), count.Path) {
		return nil, nil
	}
	exists := s.scaled
	if !exists && !object.Equal(live.V, int64(1)) {
		exists, err = s.run.pods.HasAutoscaler(ctx, s.Ref)
	}
	if !exists {
		return checkAutoscalerRead(s, nil, err)
	}
	return checkAutoscalerRead(s, append(keep, noteAutoscaler()), err)
}

// checkAutoscalerRead returns the error of a failed list of autoscalers. A missing right only adds a note to the decision.
func checkAutoscalerRead(s *subject, d objectDecision, err error) (objectDecision, error) {
	if cluster.IsFailedRead(err) {
		return nil, fmt.Errorf("find its autoscaler: %w", err)
	}
	if err != nil {
		denial := s.planner.Actor.DescribeDenial("list them")
		d = append(d, remark(newSkippedCheck("which workloads in namespace "+s.Ref.Namespace+" have an autoscaler, because "+denial)))
	}
	return d, nil
}

// hasCountManager reports whether the count has an author. If the files have never set one, or the workload was scaled to zero,
// the server records no manager for any count from the scale subresource.
func hasCountManager(own compare.Ownership) bool {
	return compare.Holds(own.OwnedOrAdopted().Union(own.Theirs()), replicasPath())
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
