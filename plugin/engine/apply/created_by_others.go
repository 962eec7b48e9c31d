package apply

import (
	"errors"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// errNotCreated is the error of an attempt while the object doesn't exist.
var errNotCreated = errors.New("the object doesn't exist yet: another user or a controller must create it (kapp.k14s.io/exists)")

// find reads an object that another user or a controller creates. It writes nothing.
func (a attempt) find() attemptReport {
	rep := attemptReport{planned: a.planned, step: a.step}
	if err := a.resolveMapping(&rep); err != nil {
		return a.reportFailure(rep, err)
	}
	o := rep.planned
	live, err := a.exec.Client.Get(a.work, o.Mapping, o.Ref.Namespace, o.Ref.Name)
	switch {
	case err == nil:
		rep.done = doneFound
		rep.answer = live
	case a.isMissing(a.work, o, err):
		rep.done = doneTemporary
		rep.err = errNotCreated
	default:
		return a.reportFailure(rep, err)
	}
	return rep
}

// handleFound waits for an object that another user or a controller has created. The object isn't
// recorded.
func (r *run) handleFound(n *node, live *unstructured.Unstructured) {
	dying := readiness.UnwantedDeletion(live.Object)
	if dying != "" {
		r.fail(n, explanation{reason: dying})
		return
	}
	n.applied = r.clock.Now()
	r.openEdges(n, order.NeedApplied)
	r.handOver(n, live, live.GetUID(), live.GetResourceVersion())
}
