package owned

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// past tells which dependents of one owner no longer matter.
type past struct {
	isOwnerReady bool
	// readySince is zero unless a condition says since when the owner is ready.
	readySince time.Time
	newest     map[series]*unstructured.Unstructured
}

// series identifies the objects that may be attempts at one task. Their names only differ after the last dash.
type series struct{ kind, prefix string }

func findSeries(u *unstructured.Unstructured) series {
	name := u.GetName()
	if dash := strings.LastIndex(name, "-"); dash >= 0 {
		name = name[:dash]
	}
	return series{kind: u.GetKind(), prefix: name}
}

func newPast(owner pods.Owned, isReady bool) past {
	p := past{isOwnerReady: isReady, newest: map[series]*unstructured.Unstructured{}}
	if isReady {
		p.readySince = readiness.FindCondition(owner.Object, "Ready").Changed
	}
	for _, o := range owner.Dependents {
		key := findSeries(o.Unstructured)
		if p.newest[key] == nil || isNewer(o.Unstructured, p.newest[key]) {
			p.newest[key] = o.Unstructured
		}
	}
	return p
}

// isNewer compares the numbers in the names of two objects from the same second.
func isNewer(a, b *unstructured.Unstructured) bool {
	byTime := a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time)
	byLength := cmp.Compare(len(a.GetName()), len(b.GetName()))
	return cmp.Or(byTime, byLength, cmp.Compare(a.GetName(), b.GetName())) > 0
}

// has reports whether an object is on its way out, is finished work, or is an earlier attempt.
func (p past) has(t Trouble) bool {
	kind := t.Live.GroupVersionKind().GroupKind()
	newest := p.newest[findSeries(t.Live)]
	switch {
	case t.Live.GetDeletionTimestamp() != nil:
		return true
	case kind == kinds.Pod && kinds.HasFinished(t.Live.Object) && p.isOwnerReady:
		return true
	case kinds.IsAttempt(t.Live.Object):
		return newest != t.Live || p.readySince.After(t.Since)
	case kinds.IsBuiltIn(kind.Group), t.Reason == "":
		return false
	default: // objects of an unknown kind may work side by side, so only one from after the trouble replaces it
		return newest != t.Live && newest.GetCreationTimestamp().After(t.Since)
	}
}

// findLastChange returns the time at which an object got its present state.
func findLastChange(u *unstructured.Unstructured) time.Time {
	ready := readiness.FindCondition(u.Object, "Ready")
	if ready.Status == "False" && !ready.Changed.IsZero() {
		return ready.Changed
	}
	var times []time.Time
	for _, c := range readiness.Conditions(u.Object) {
		times = append(times, c.Changed)
	}
	times = slices.DeleteFunc(times, time.Time.IsZero)
	// The conditions of a Deployment keep their times during a rollout.
	if len(times) == 0 || kinds.FindWorkload(u.GroupVersionKind().GroupKind()).RollsOut {
		return FindLastWrite(u)
	}
	return slices.MaxFunc(times, time.Time.Compare)
}

// FindLastWrite returns the time of the last write to an object, by the clock of the server.
func FindLastWrite(u *unstructured.Unstructured) time.Time {
	last := u.GetCreationTimestamp().Time
	for _, e := range u.GetManagedFields() {
		if e.Time != nil && e.Time.After(last) {
			last = e.Time.Time
		}
	}
	return last
}
