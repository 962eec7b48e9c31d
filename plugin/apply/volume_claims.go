package apply

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// classPollInterval is the time between two reads of a storage class that doesn't exist yet.
const classPollInterval = 5 * time.Second

// readClass gives the judge the class of a waiting claim. Each class is read once. A missing one is read again, since
// a provisioner of the same run may create it.
func (r *run) readClass(n *node) {
	claim := n.latest.Object
	class := readiness.FindDecidingClass(claim)
	_, isRequested := r.bindings[class]
	if class == "" || isRequested {
		return
	}
	r.bindings[class] = readiness.NoClass
	go func() {
		binding := pods.NewReader(r.exec.Client).FindBinding(r.work, claim)
		r.post(func() { r.handleClass(class, binding) })
	}()
}

func (r *run) handleClass(class string, binding readiness.Binding) {
	if binding == readiness.NoClass {
		r.schedule(classPollInterval, func() {
			delete(r.bindings, class)
			r.judgeClaims(class)
		})
		return
	}
	r.bindings[class] = binding
	r.judgeClaims(class)
}

func (r *run) judgeClaims(class string) {
	for _, n := range r.nodes {
		if n.phase == phaseWaiting && n.step != stepGone && readiness.FindDecidingClass(n.latest.Object) == class {
			r.handleVerdict(n, r.judgeReadiness(n, n.latest))
		}
	}
}
