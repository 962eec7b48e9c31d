package apply

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// maxRestartDelay is the kubelet's longest back-off of five minutes, and the time for a start.
const maxRestartDelay = 6 * time.Minute

// repair follows Pods that failed before the run changed their configuration. The run restarts no Pod. It
// waits until the kubelet does.
type repair struct {
	// restarts has the count of each container at the first look after the run's writes.
	restarts map[podContainer]int
	// hasFailed is set if a container has crashed again after its next start.
	hasFailed bool
}

type podContainer struct {
	pod  types.UID
	name string
}

// noteTroubles notes a look at the Pods of a workload whose configuration the run has written.
func (p *repair) noteTroubles(troubles []readiness.Trouble) {
	for _, t := range troubles {
		if p.hasRestarted(t) && t.Fault.Text != "" {
			p.hasFailed = true
		}
	}
}

// hasRestarted reports whether the container in trouble has restarted since the first call for it.
func (p *repair) hasRestarted(t readiness.Trouble) bool {
	if p.restarts == nil {
		p.restarts = map[podContainer]int{}
	}
	key := podContainer{t.Pod.GetUID(), t.Container}
	if _, isKnown := p.restarts[key]; !isKnown {
		p.restarts[key] = t.Restarts
	}
	return t.Restarts > p.restarts[key]
}

// writesConfiguration reports whether the run writes one of the objects that a Pod uses.
func (r *run) writesConfiguration(uses []links.Link) bool {
	return slices.ContainsFunc(r.plan.Objects, func(o *plan.Object) bool {
		isUsed := func(l links.Link) bool { return l.Target == o.Ref }
		return o.Op.Writes() && o.Op != plan.OpAdopt && !o.IsRemovedFromFiles() && slices.ContainsFunc(uses, isUsed)
	})
}

// isRepaired reports whether the run writes the configuration of a workload, and keeps its Pods.
func (r *run) isRepaired(n *node) bool {
	o := n.planned
	keepsPods := o.Live != nil && o.Op != plan.OpReplace && !o.RestartsPods() && !n.isReloaded()
	return keepsPods &&
		kinds.FindWorkload(o.Ref.GroupKind()).RollsOut &&
		r.writesConfiguration(links.Find(o.Ref, o.Desired.Body))
}

// awaitsRestart reports whether a failed workload may still recover from the run's writes.
func (r *run) awaitsRestart(n *node) bool {
	return !n.repair.hasFailed && r.clock.Since(n.applied) < maxRestartDelay && r.isRepaired(n)
}

// awaitRestart judges a failed workload again later, unless it changes first.
func (r *run) awaitRestart(n *node, verdict readiness.Verdict) {
	r.setReason(n, "its Pods get the new configuration at their next restart")
	latest := n.latest
	r.schedule(podsAfter, func() {
		if n.phase == phaseWaiting && n.latest == latest {
			r.judgeFailed(n, verdict)
		}
	})
}

// mayRecover reports whether the run may still repair a Pod from before its writes. That holds while it
// works on another object, such as the Pod's database. If it writes the Pod's own workload or
// configuration, the Pod also gets one more restart.
func (r *run) mayRecover(n *node, t readiness.Trouble) bool {
	if !n.isUntouched() && r.isResultOfWrite(n, t.Pod) {
		return false
	}
	isInProgress := func(other *node) bool {
		o := other.planned
		return o != nil &&
			other != n &&
			o.Op.Writes() &&
			!o.IsRemovedFromFiles() &&
			(other.isBusy() || other.phase == phaseQueued)
	}
	if slices.ContainsFunc(r.nodes, isInProgress) {
		return true
	}
	isRepaired := !n.isUntouched() || r.writesConfiguration(links.FindInPod(t.Pod.Object))
	return isRepaired && !n.repair.hasRestarted(t)
}
