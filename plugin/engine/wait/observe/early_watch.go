package observe

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Expect opens the watch for a workload together with its update, since a rollout nearly always follows.
func (o *Observer) Expect(id wait.ID, planned *plan.Object) {
	isAwaited := !o.NoWait && !planned.Strategy.NoWait
	if planned.Op != plan.OpUpdate || !isAwaited || !kinds.IsWorkload(planned.Ref) {
		return
	}
	n := &tracked{Watch: wait.Watch{ID: id, Planned: planned}}
	o.tracker.objects[id] = n
	o.tracker.openScope(planned).early[n.name()] = nil
}

// keepEarly keeps the last state of an expected object. The watch may be faster than the answer to the write.
func (s *scope) keepEarly(name types.NamespacedName, u *unstructured.Unstructured, isDeleted bool) {
	_, isExpected := s.early[name]
	if isExpected && !isDeleted && s.pending[name] == nil {
		s.early[name] = u
		return
	}
	delete(s.early, name)
}

// repeatEarly handles the kept state of an object that is now pending.
func (t *tracker) repeatEarly(s *scope, n *tracked) {
	u := s.early[n.name()]
	delete(s.early, n.name())
	if u != nil && u.GetResourceVersion() != n.Planned.ResourceVersion {
		t.handleEvent(s, u, false)
	}
}
