package planner

import (
	"context"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

const leftToAutoscaler = "spec.replicas is left to the autoscaler"

// leaveReplicas leaves spec.replicas to an autoscaler. It also leaves a count that the strategy
// only sets at creation.
func leaveReplicas(ctx context.Context, t *target) error {
	c := t.comparison
	p := replicasPath()
	desired := fields.Lookup(c.desired, p)
	live := fields.Lookup(c.live, p)
	switch {
	case t.Strategy.ReplicasOnCreation != nil:
		c.left = append(c.left, p)
	case !desired.OK && !live.OK:
	case !desired.OK:
		keeps, err := mustKeepCount(ctx, t, live.V)
		if err != nil {
			return err
		}
		if keeps {
			t.Diff.LeftToCluster = append(t.Diff.LeftToCluster, p)
			edits := []fields.Edit{{Path: p, To: live}}
			t.edit(edits, edits)
		}
	case !t.scaled && !isOwnedByAutoscaler(c.ownership):
		return leaveZeroReplicas(ctx, t)
	case t.scaled || object.Equal(desired.V, live.V):
		t.note(leftToAutoscaler)
		c.left = append(c.left, p)
	default:
		exists, isKnown, err := findAutoscaler(ctx, t, links.ListScalers())
		if err != nil {
			return err
		}
		c.autoscalerDeparted = isKnown && !exists
		if !c.autoscalerDeparted {
			t.note(leftToAutoscaler)
			c.leave(p, "left to the autoscaler")
		}
	}
	return ctx.Err()
}

// leaveZeroReplicas leaves a workload at zero if an autoscaler may have set that. The server records no owner for
// a zero from the scale subresource.
func leaveZeroReplicas(ctx context.Context, t *target) error {
	c := t.comparison
	p := replicasPath()
	isZero := func(body map[string]any) bool { return object.Equal(fields.Lookup(body, p).V, int64(0)) }
	if !isZero(c.live) || isZero(c.desired) || compare.Holds(c.ownership.OwnedOrAdopted().Union(c.ownership.Theirs()), p) {
		return nil
	}
	exists, _, err := findAutoscaler(ctx, t, listScalersToZero())
	if exists {
		t.note(leftToAutoscaler)
		c.leave(p, "left to the autoscaler")
	}
	return err
}

// mustKeepCount reports whether an update must send the live count although the files have none. Until
// an autoscaler first scales the workload, this tool owns the count, and omitting it would reset it to 1.
func mustKeepCount(ctx context.Context, t *target, live any) (keeps bool, err error) {
	c := t.comparison
	count := compare.Finding{Path: replicasPath()}
	if c.applied != nil && !fields.Lookup(c.applied, count.Path).OK {
		return compare.Holds(c.ownership.Owned(), count.Path), nil // an earlier run kept it
	}
	if len(c.ownership.Others(count)) > 0 || !compare.Holds(c.ownership.OwnedOrAdopted(), count.Path) {
		return false, nil
	}
	exists := t.scaled
	if !exists && !object.Equal(live, int64(1)) {
		exists, _, err = findAutoscaler(ctx, t, links.ListScalers())
	}
	if exists {
		t.note(leftToAutoscaler)
	}
	return exists, err
}

func isOwnedByAutoscaler(own compare.Ownership) bool {
	return slices.ContainsFunc(own.Entries, func(e compare.Owner) bool { return isAutoscaler(e.Author) && compare.Holds(e.Fields, replicasPath()) })
}

// isAutoscaler reports whether a manager is kube-controller-manager or KEDA, through the scale subresource. KEDA
// itself scales up from zero.
func isAutoscaler(a compare.Author) bool {
	return a.Subresource == "scale" && slices.Contains([]string{"kube-controller-manager", "keda", "keda-operator"}, a.Manager)
}

func replicasPath() fieldpath.Path { return fieldpath.MakePathOrDie("spec", "replicas") }
