package apply

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// indexReloads finds the workloads that the write of each object may restart.
func (r *run) indexReloads() {
	if len(r.exec.Reloads) == 0 || r.exec.Policy.NoWait {
		return
	}
	nodes := map[object.Ref]*node{}
	for _, n := range r.objects {
		nodes[n.planned.Ref] = n
	}
	r.reloads = map[object.Ref][]*node{}
	for _, reload := range r.exec.Reloads {
		o := reload.Workload
		n := nodes[o.Ref]
		if n == nil && reload.WasReady { // the user may be unable to repair another one
			n = r.addOutsider(o)
		}
		if n == nil || n.planned.Strategy.NoWait || n.planned.Strategy.Noop {
			continue
		}
		n.reload = &reload
		for _, source := range reload.Sources {
			r.reloads[source] = append(r.reloads[source], n)
		}
	}
}

// addOutsider adds a settled node for a workload outside the plan.
func (r *run) addOutsider(o *plan.Object) *node {
	n := &node{id: wait.ID(len(r.objects)), planned: o, shown: o, isOutside: true, phase: phaseSettled, outcome: OutcomeUnchanged}
	r.nodes = append(r.nodes, n)
	r.objects = append(r.objects, n)
	return n
}

// expectReloads follows the write of an object. The workloads that it may restart can be at any step.
func (r *run) expectReloads(source *node) {
	for _, n := range r.reloads[source.planned.Ref] {
		n.hasNewSettings = true
		hasPassed := n.phase == phaseSettled && n.outcome.isSuccess()
		if hasPassed {
			n.applied = r.clock.Now()
		}
		if hasPassed || n.phase == phaseWaiting {
			live := &unstructured.Unstructured{Object: n.planned.Live}
			r.waiter.Send(wait.Reload{Subject: n.newSubject(live, live.GetUID())})
		}
	}
}
