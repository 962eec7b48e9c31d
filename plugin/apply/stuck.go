package apply

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// An object is stuck if a Pod of its new revision has a lasting readiness.Fault.

// StuckPolicy is the reaction to a stuck object.
type StuckPolicy int

// The reactions to a stuck object.
const (
	IgnoreStuck StuckPolicy = iota
	WarnIfStuck             // report that the run only waits for the timeout
	FailIfStuck             // fail the object and end the run
)

// podFault is a fault of one Pod.
type podFault struct {
	uid types.UID
	readiness.Fault
}

// checkStuck decides whether an object is stuck.
func (r *run) checkStuck(n *node, troubles []readiness.Trouble) {
	if r.exec.Policy.Stuck == IgnoreStuck || n.phase != phaseWaiting || n.isStuck {
		return
	}
	r.warnIfBlocked(n, troubles)
	earlier := n.faults
	n.faults = map[podFault]time.Time{}
	for _, t := range troubles {
		if t.Fault.Text == "" || t.Pod.Age != readiness.New || r.mayRecover(n, t) {
			continue
		}
		key := podFault{t.Pod.GetUID(), t.Fault}
		n.faults[key] = cmp.Or(earlier[key], r.clock.Now())
		if r.clock.Since(n.faults[key]) >= t.Fault.Grace {
			r.handleStuck(n, t)
			return
		}
	}
}

// warnIfBlocked reports each Pod once that keeps a workload from its new revision. The object
// doesn't fail, because the Pod may recover.
func (r *run) warnIfBlocked(n *node, troubles []readiness.Trouble) {
	var names []string
	for _, t := range troubles {
		if t.NeedsDeletion && t.Fault.Text != "" && !slices.Contains(n.blockingPods, t.Pod.GetName()) {
			names = append(names, t.Pod.GetName())
		}
	}
	slices.Sort(names)
	if len(names) > 0 {
		n.blockingPods = append(n.blockingPods, names...)
		r.warn(n, "the "+n.planned.Ref.Kind+" doesn't replace broken Pods that have an earlier template. "+
			"The run waits until they recover, or until you delete them: "+strings.Join(names, ", "))
	}
}

// isResultOfWrite reports whether a Pod was created for the write that the run waits for.
func (r *run) isResultOfWrite(n *node, pod readiness.Pod) bool {
	return pod.GetUID() == n.uid ||
		(pod.Age != readiness.Old && !pod.GetCreationTimestamp().Time.Before(r.lastWriteTime(n)))
}

func (r *run) handleStuck(n *node, t readiness.Trouble) {
	text := "its new Pods " + t.Fault.Text
	if n.isUntouched() && !n.planned.Awaited {
		text = "its Pods " + t.Fault.Text
	}
	n.isStuck = true
	if r.exec.Policy.Stuck == FailIfStuck {
		r.failWithCause(n, explanation{reason: text + ": " + r.scrub(n.planned, n.reason())})
		return
	}
	limit := r.shortestTimeout(n)
	text += fmt.Sprintf(". Unless they recover, the run only waits for the timeout of %s. --fail-fast ends a run at this point", limit)
	e := r.newEvent(n, EventWarning, explanation{reason: text})
	e.Stuck = true
	r.warnings = append(r.warnings, n.name()+": "+text)
	r.send(e)
}

// warnUnchecked reports once that a missing right keeps FailIfStuck from working. Other errors
// are temporary.
func (r *run) warnUnchecked(n *node, err error) {
	if r.exec.Policy.Stuck == FailIfStuck && apierrors.IsForbidden(err) && !r.hasWarnedUnchecked {
		r.hasWarnedUnchecked = true
		r.warn(n, "--fail-fast can't check its Pods, so the run waits as usual: "+err.Error())
	}
}

// failFast ends the run because of a stuck object. It needs the policy FailIfStuck.
func (r *run) failFast() {
	if r.exec.Policy.Stuck != FailIfStuck || r.stopping.Load() {
		return
	}
	if slices.ContainsFunc(r.nodes, (*node).isBeingReplaced) || slices.ContainsFunc(r.nodes, (*node).isHandingOver) { // it must not stay deleted
		r.schedule(time.Second, r.failFast)
		return
	}
	r.failedFast = true
	r.stopAll(r.abandon)
}

// isBeingReplaced reports whether the deletion of an object has begun, and its creation hasn't ended.
func (n *node) isBeingReplaced() bool {
	return n.planned != nil && n.planned.Op == plan.OpReplace && !n.started.IsZero() && n.phase != phaseSettled &&
		(n.step != stepCreate || (n.phase != phaseWaiting && n.phase != phaseExplaining))
}

// abandon ends an object after failFast. The next run continues its wait.
func (r *run) abandon(n *node) {
	const why = "--fail-fast ended the run"
	if n.phase == phaseExplaining { // the object is about to fail
		return
	}
	n.interrupted = true
	switch {
	case n.phase == phaseWaiting && n.step == stepGone:
		r.setOutcome(n, OutcomeLeft, explanation{reason: why + " while it was being deleted"})
	case n.phase == phaseWaiting:
		r.setOutcome(n, n.successOutcome(), explanation{reason: why + " before it was ready: " + r.scrub(n.planned, n.reason())})
	case n.lastErr != nil:
		r.fail(n, r.explainError(n, why+" while retrying: ", n.lastErr))
	case n.planned.Op == plan.OpNone:
		r.setOutcome(n, OutcomeUnchanged, explanation{})
	default:
		r.setOutcome(n, OutcomeSkipped, explanation{reason: why})
	}
}
