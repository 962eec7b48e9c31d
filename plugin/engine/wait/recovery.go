package wait

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// A failure may end with the run's other work: a database comes up, or a ConfigMap gets its fix. The run restarts
// no Pod. It waits until the kubelet does.

// maxRestartDelay is the kubelet's longest back-off of five minutes, and the time for a start.
const maxRestartDelay = 6 * time.Minute

// writesConfiguration reports whether a plan writes one of the objects that a Pod uses.
func writesConfiguration(p *plan.Plan, uses []links.Link) bool {
	return slices.ContainsFunc(p.Objects, func(o *plan.Object) bool {
		isUsed := func(l links.Link) bool { return l.Target == o.Ref }
		return isWrite(o) && o.Op != plan.OpAdopt && slices.ContainsFunc(uses, isUsed)
	})
}

// isWrite reports whether an operation creates or changes an object.
func isWrite(o *plan.Object) bool { return o.Op.Writes() && !o.IsRemovedFromFiles() }

// isRepaired reports whether the run writes the configuration of a workload, and keeps its Pods.
func (s *subject) isRepaired() bool {
	o := s.Planned
	keepsPods := o.Live != nil && o.Op != plan.OpReplace && !o.RestartsPods() && !s.isReloaded()
	return keepsPods && kinds.FindWorkload(o.Ref.GroupKind()).RollsOut && writesConfiguration(s.config.Plan, links.Find(o.Ref, o.Desired.Body))
}

// awaitsRestart reports whether a failed workload may still recover from the run's writes.
func (s *subject) awaitsRestart(now time.Time) bool {
	return !s.containers.hasFailedAfterRepair() && now.Sub(s.begun) < maxRestartDelay && s.isRepaired()
}

// mayRecover reports whether the run may still repair a Pod from before its writes. That holds while it
// writes other objects. If it writes the Pod's own workload or
// configuration, the Pod also gets one more restart.
func (w *Waiter) mayRecover(s *subject, trouble readiness.Trouble) bool {
	if !s.isUntouched() && s.isResultOfWrite(trouble.Pod) {
		return false
	}
	if w.ReadActivity().IsWriting {
		return true
	}
	isRepaired := !s.isUntouched() || writesConfiguration(w.Plan, links.FindInPod(trouble.Pod.Object))
	return isRepaired && !s.containers.findFor(trouble).noteAfterRepair(trouble)
}

// findRecoveryTime returns how long the run's other work may still cure the failure that an operator reports.
func (w *Waiter) findRecoveryTime(now time.Time) time.Duration {
	isInProgress := func(s *subject) bool {
		return !s.failing.isFailure && (s.Planned.Op.Writes() || s.isInMotion())
	}
	activity := w.ReadActivity()
	if activity.IsBusy || slices.ContainsFunc(w.list(waiting, explaining), isInProgress) {
		return readiness.MinFailure
	}
	return max(0, activity.LastSuccess.Add(readiness.MinFailure).Sub(now))
}
