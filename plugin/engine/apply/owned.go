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

// ownedChecker looks for failures below the objects that a run has written.
type ownedChecker struct {
	*scope
	events *reporter
	// hasReportedUnread is set after a warning that the last checks couldn't read something.
	hasReportedUnread bool
}

func (o *ownedChecker) newSearch() owned.Search {
	namespaces := sets.New[string]()
	for _, planned := range o.plan.Objects {
		namespaces.Insert(planned.Ref.Namespace)
	}
	return owned.Search{
		Namespaces:      sets.List(namespaces.Delete("")),
		WaitRules:       o.exec.Policy.WaitRules,
		MayListAllKinds: o.exec.Policy.AwaitsOperators,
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

// start checks the successful objects. It reads while the caller saves the records.
// The result waits for the answers and sends the warnings.
func (o *ownedChecker) start(ctx context.Context, objects []*node) (report func()) {
	policy := o.exec.Policy
	owners := slice.Filter(objects, func(n *node) bool {
		return n.owner != nil && n.outcome == OutcomeApplied && !n.planned.Strategy.NoWait && !n.planned.Strategy.NoAssociatedWait
	})
	if len(owners) == 0 || policy.NoWait || !policy.AwaitsOperators || o.stopping.Load() {
		return func() {}
	}
	done := make(chan []ownedCheck, 1)
	go func() {
		limited, cancel := context.WithTimeout(ctx, maxOwnedCheck)
		defer cancel()
		checks := o.check(limited, owners)
		if left := o.findReactionTimeLeft(checks); left > 0 {
			select {
			case <-o.clock.After(left):
				checks = o.check(limited, owners)
			case <-limited.Done():
			}
		}
		done <- checks
	}()
	return func() { o.warn(<-done) }
}

func (o *ownedChecker) check(ctx context.Context, owners []*node) []ownedCheck {
	search := o.newSearch()
	reader := pods.NewSurvey(o.exec.Client, 1)
	return cluster.MapBounded(defaultConcurrency, owners, func(n *node) ownedCheck {
		found := search.Find(ctx, reader, n.owner)
		result := ownedCheck{node: n, hasDependents: found.HasDependents, err: found.Err}
		first := slices.IndexFunc(found.Troubles, func(t owned.Trouble) bool { return t.IsFailure && !t.Since.Before(n.writtenAt) })
		if first >= 0 {
			result.failure = cause.Finder{Pods: reader, Logs: o.texts.logs()}.DescribeOwned(ctx, n.owner, found.Troubles[first])
		}
		return result
	})
}

func (o *ownedChecker) findReactionTimeLeft(checks []ownedCheck) (left time.Duration) {
	for _, c := range checks {
		planned := c.node.planned
		if c.hasDependents && c.failure == "" && kinds.IsBuiltIn(planned.Ref.Group) && changesMoreThanLabels(planned) {
			left = max(left, reactionTime-o.clock.Since(c.node.applied))
		}
	}
	return left
}

func changesMoreThanLabels(o *plan.Object) bool {
	return o.Live == nil || slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return !d.Under("metadata.labels") })
}

func (o *ownedChecker) warn(checks []ownedCheck) {
	for _, c := range checks {
		switch {
		case c.failure != "":
			o.events.warn(c.node, "an object that it owns has failed: "+c.failure)
		case c.err != nil && !o.hasReportedUnread:
			o.hasReportedUnread = true
			o.events.warn(c.node, "not checked: the objects that it owns: "+o.texts.describeError(c.node.planned, c.err))
		}
	}
}
