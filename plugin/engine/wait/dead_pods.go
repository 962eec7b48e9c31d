package wait

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// deadPods follows the deletions of a StatefulSet's broken Pods. Its controller never replaces one that has an earlier
// template, so neither a rollback nor a corrected release would get ready.
type deadPods struct {
	// last is the Pod of the latest request, unless that has failed. deleted has the names of all of them.
	last    types.UID
	deleted sets.Set[string]
	// isRefused is set after a failed deletion. The user must delete the Pods then.
	isRefused bool
}

// mayDelete reports whether the run deletes a Pod, now or after another one.
func (s *subject) mayDelete(trouble readiness.Trouble) bool {
	name := trouble.Pod.GetName()
	isDone := s.dead.deleted.Has(name) && trouble.Pod.GetUID() != s.dead.last
	hasNewTemplate := s.Planned.RestartsPods() || s.Planned.Past.Awaited
	return trouble.NeedsDeletion && hasNewTemplate && !s.dead.isRefused && !isDone && readiness.RollsOutTo(s.latest, name) && trouble.Pod.IsDead()
}

// deleteDeadPod begins with the lowest ordinal, since the controller creates no Pod while an earlier one is unready.
func deleteDeadPod(t *step, s *subject, found Pods) {
	isLeaving := func(pod readiness.Pod) bool { return pod.GetUID() == s.dead.last || pod.GetDeletionTimestamp() != nil }
	dead := slice.Filter(found.Troubles, s.mayDelete)
	if t.Stuck == IgnoreStuck || t.stopped != 0 || len(dead) == 0 || slices.ContainsFunc(found.All, isLeaving) {
		return
	}
	first := slices.MinFunc(dead, func(a, b readiness.Trouble) int {
		return cmp.Or(len(a.Pod.GetName())-len(b.Pod.GetName()), cmp.Compare(a.Pod.GetName(), b.Pod.GetName()))
	}).Pod
	s.dead.last = first.GetUID()
	t.request(DeletePod{ID: s.ID, Planned: s.Planned, Pod: first.Unstructured})
}

func (o PodDeletion) handle(t *step) {
	s := t.find(o.ID)
	switch {
	case o.Err == nil:
		s.dead.deleted = s.dead.deleted.Clone().Insert(o.Name)
		s.podReason = ""
		t.note(s, "deleted Pod "+o.Name+", because the StatefulSet doesn't replace a broken Pod that has an earlier template")
	case o.HasChanged: // the next list shows whether it is still broken
		s.dead.last = ""
	default:
		s.dead = deadPods{isRefused: true}
		t.note(s, "can't delete its broken Pod "+o.Name+": "+t.DescribeError(s.Planned, o.Err))
	}
}
