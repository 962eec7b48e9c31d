package apply

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// reactionTime is how long an operator has after the write of an Ingress. No wait covers that time, since an
	// Ingress is ready at once.
	reactionTime = 3 * time.Second
	// maxOwnedCheck limits the check of all owned objects.
	maxOwnedCheck = 15 * time.Second
)

func (r *run) newOwnedSearch() owned.Search {
	namespaces := sets.New[string]()
	for _, o := range r.plan.Objects {
		namespaces.Insert(o.Ref.Namespace)
	}
	return owned.Search{
		Namespaces:      sets.List(namespaces.Delete("")),
		WaitRules:       r.exec.Policy.WaitRules,
		MayListAllKinds: r.exec.Policy.AwaitsOperators,
	}
}

// ownedCheck is the last look at the dependents of an object that the run has written.
type ownedCheck struct {
	node *node
	// failure is masked. It is empty unless a dependent has failed since the write.
	failure       string
	hasDependents bool
	err           error
}

// startOwnedCheck looks for failures that the run has caused below its successful objects. It reads while the caller
// saves the records. The result waits for the answers and sends the warnings.
func (r *run) startOwnedCheck(ctx context.Context) (report func()) {
	policy := r.exec.Policy
	owners := slice.Filter(r.objects, func(n *node) bool {
		return n.owner != nil && n.outcome == OutcomeApplied && !n.planned.Strategy.NoWait && !n.planned.Strategy.NoAssociatedWait
	})
	if len(owners) == 0 || policy.NoWait || !policy.AwaitsOperators || r.stopping.Load() {
		return func() {}
	}
	done := make(chan []ownedCheck, 1)
	go func() {
		limited, cancel := context.WithTimeout(ctx, maxOwnedCheck)
		defer cancel()
		checks := r.checkOwned(limited, owners)
		if left := r.findReactionTimeLeft(checks); left > 0 {
			select {
			case <-r.clock.After(left):
				checks = r.checkOwned(limited, owners)
			case <-limited.Done():
			}
		}
		done <- checks
	}()
	return func() { r.warnAboutOwned(<-done) }
}

func (r *run) checkOwned(ctx context.Context, owners []*node) []ownedCheck {
	search := r.newOwnedSearch()
	reader := pods.NewSurvey(r.exec.Client, 1)
	return cluster.MapBounded(defaultConcurrency, owners, func(n *node) ownedCheck {
		found := search.Find(ctx, reader, n.owner)
		check := ownedCheck{node: n, hasDependents: found.HasDependents, err: found.Err}
		first := slices.IndexFunc(found.Troubles, func(t owned.Trouble) bool { return t.IsFailure && !t.Since.Before(n.writtenAt) })
		if first >= 0 {
			check.failure = cause.Finder{Pods: reader, Logs: r.logs()}.DescribeOwned(ctx, n.owner, found.Troubles[first])
		}
		return check
	})
}

func (r *run) findReactionTimeLeft(checks []ownedCheck) (left time.Duration) {
	for _, c := range checks {
		o := c.node.planned
		if c.hasDependents && c.failure == "" && kinds.IsBuiltIn(o.Ref.Group) && changesMoreThanLabels(o) {
			left = max(left, reactionTime-r.clock.Since(c.node.applied))
		}
	}
	return left
}

func changesMoreThanLabels(o *plan.Object) bool {
	return o.Live == nil || slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return !d.Under("metadata.labels") })
}

func (r *run) warnAboutOwned(checks []ownedCheck) {
	for _, c := range checks {
		switch {
		case c.failure != "":
			r.warn(c.node, "an object that it owns has failed: "+c.failure)
		case c.err != nil && !r.hasReportedUnread:
			r.hasReportedUnread = true
			r.warn(c.node, "not checked: the objects that it owns: "+r.describeError(c.node.planned, c.err))
		}
	}
}
