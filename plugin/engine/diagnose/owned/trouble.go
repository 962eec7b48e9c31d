package owned

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxUnreadyTime is how long an owned object may be unready before that counts against its ready owner.
const maxUnreadyTime = 10 * time.Minute

// Trouble is an owned object that isn't ready.
type Trouble struct {
	Live   *unstructured.Unstructured
	Reason string
	// Pod is the worst trouble among the Pods of a workload. It may be zero.
	Pod readiness.Trouble
	// IsFailure is set if the object reports a failure, or if one of its owners in the search does.
	IsFailure bool
	// Since is the start of the trouble, by the clock of the cluster.
	Since time.Time
	depth int
}

// Name returns the kind and the name of the object.
func (t Trouble) Name() string { return t.Live.GetKind() + " " + t.Live.GetName() }

// IsSerious reports whether the trouble needs attention although the owner is ready.
func (t Trouble) IsSerious(now time.Time) bool {
	return t.IsFailure || now.Sub(t.Since) >= maxUnreadyTime
}

// judge gives the verdict on one object.
type judge func(*unstructured.Unstructured) readiness.Verdict

// listTroubles returns the failures first, and among equals the deepest object.
func (j judge) listTroubles(root pods.Owned) []Trouble {
	if len(root.Dependents) == 0 {
		return nil
	}
	all := j.listBelow(root, Trouble{})
	slices.SortStableFunc(all, func(a, b Trouble) int { return cmp.Compare(b.depth, a.depth) })
	isFailure := func(t Trouble) bool { return t.IsFailure }
	return slices.Concat(slice.Filter(all, isFailure), slice.Reject(all, isFailure))
}

// listBelow returns the troubles among the dependents of an owner. above describes that owner.
func (j judge) listBelow(owner pods.Owned, above Trouble) (all []Trouble) {
	history := newPast(owner, j(owner.Unstructured).State == readiness.Ready)
	for _, o := range owner.Dependents {
		t, exists := j.findTrouble(o)
		if history.has(t) {
			continue
		}
		t.depth = above.depth + 1
		t.IsFailure = exists && (t.IsFailure || above.IsFailure)
		if exists {
			all = append(all, t)
		}
		if len(o.Dependents) > 0 && !pods.HasPods(o.Unstructured) {
			all = append(all, j.listBelow(o, t)...)
		}
	}
	return all
}

// findTrouble judges one object. An object without a status says nothing, and a pause is intended.
func (j judge) findTrouble(o pods.Owned) (t Trouble, exists bool) {
	t = Trouble{Live: o.Unstructured, Since: findLastChange(o.Unstructured)}
	if readiness.IsSilent(t.Live) {
		return t, false
	}
	verdict := j(t.Live)
	if verdict.State == readiness.Ready || verdict.IsPaused || verdict.Held {
		return t, false
	}
	t.Reason = cmp.Or(verdict.Reason, "not ready")
	t.IsFailure = verdict.IsFailing() || readiness.ReportsFailure(t.Live)
	if !pods.HasPods(t.Live) {
		return t, true
	}
	troubles := readiness.JudgePods(t.Live, pods.ListPods([]pods.Owned{o}))
	if len(troubles) > 0 {
		t.Pod = troubles[0]
		t.Since = findLastChange(t.Pod.Pod.Unstructured)
		t.IsFailure = t.IsFailure || t.Pod.Fault.Text != ""
	}
	isAtWork := kinds.IsAttempt(o.Object) && t.Pod.IsOrdinary()
	return t, t.IsFailure || !isAtWork
}
