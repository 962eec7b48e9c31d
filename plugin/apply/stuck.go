package apply

import (
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// An object is stuck if a Pod of its new revision has a lasting cause.Fault.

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
	cause.Fault
}

// watchOwnPod checks an object that is a Pod itself, as often as podWatch checks workloads.
func (r *run) watchOwnPod(n *node, after time.Duration) {
	if n.planned.Ref.GroupKind() != (schema.GroupKind{Kind: "Pod"}) || n.step == stepGone || r.exec.Policy.Stuck == IgnoreStuck {
		return
	}
	r.schedule(after, func() {
		if n.phase == phaseWaiting {
			r.checkStuck(n, []*unstructured.Unstructured{n.latest})
			r.watchOwnPod(n, podsEvery)
		}
	})
}

// checkStuck decides whether an object is stuck. pods are all Pods that its selector matches.
func (r *run) checkStuck(n *node, pods []*unstructured.Unstructured) {
	if r.exec.Policy.Stuck == IgnoreStuck || n.phase != phaseWaiting || n.stuckPod != "" {
		return
	}
	r.warnIfBlocked(n, pods)
	faulty, live := r.findLastingFaults(n, pods), n.latest
	if len(faulty) == 0 {
		return
	}
	go func() {
		pod, err := cause.Finder{Client: r.exec.Client}.FindNewPod(r.work, live, faulty)
		r.post(func() {
			if err != nil {
				r.warnUnchecked(n, err)
			} else if pod != nil && n.phase == phaseWaiting && n.stuckPod == "" {
				r.handleStuck(n, pod)
			}
		})
	}()
}

// warnIfBlocked reports each Pod once that keeps a StatefulSet from its new revision. The object
// doesn't fail, because the Pod may recover.
func (r *run) warnIfBlocked(n *node, pods []*unstructured.Unstructured) {
	if n.latest == nil {
		return
	}
	names := slices.DeleteFunc(cause.FindBlockingPods(n.latest, pods), func(name string) bool { return slices.Contains(n.blockingPods, name) })
	if len(names) > 0 {
		n.blockingPods = append(n.blockingPods, names...)
		r.warn(n, "the StatefulSet doesn't replace broken Pods that have an earlier template. "+
			"The run waits until they recover, or until you delete them: "+strings.Join(names, ", "))
	}
}

// findLastingFaults returns the Pods whose fault has outlasted its grace time.
func (r *run) findLastingFaults(n *node, pods []*unstructured.Unstructured) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	seen := map[podFault]time.Time{}
	for _, pod := range pods {
		fault, found := cause.FindFault(pod)
		if !found || !r.isResultOfWrite(n, pod) {
			continue
		}
		key := podFault{pod.GetUID(), fault}
		if seen[key] = n.faults[key]; seen[key].IsZero() {
			seen[key] = r.clock.Now()
		}
		if r.clock.Since(seen[key]) >= fault.Grace {
			out = append(out, pod)
		}
	}
	n.faults = seen
	return out
}

// isResultOfWrite reports whether a Pod was created after the write that the run waits for. An older Pod
// may recover at its next restart, because the run may have repaired its ConfigMap or its database.
func (r *run) isResultOfWrite(n *node, pod *unstructured.Unstructured) bool {
	if n.isUntouched() && (!n.planned.Awaited || slices.ContainsFunc(r.plan.Objects, func(o *plan.Object) bool { return o.Op.Writes() })) {
		return false
	}
	return !pod.GetCreationTimestamp().Time.Before(r.lastWriteTime(n))
}

func (r *run) handleStuck(n *node, pod *unstructured.Unstructured) {
	fault, _ := cause.FindFault(pod)
	text := "its new Pods " + fault.Text
	n.stuckPod = pod.GetName()
	r.setPodReason(n, describePods([]*unstructured.Unstructured{pod}))
	if r.exec.Policy.Stuck == FailIfStuck {
		r.failWithCause(n, explanation{reason: text + ": " + r.scrub(n.planned, n.reason())})
		return
	}
	limit := r.waitTimeout(n)
	if total := r.exec.Policy.Timeout; total > 0 {
		limit = min(limit, total)
	}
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
	if slices.ContainsFunc(r.nodes, (*node).isBeingReplaced) { // it must not stay deleted
		r.schedule(time.Second, r.failFast)
		return
	}
	r.failedFast = true
	r.stopAll(r.abandon)
}

// isBeingReplaced reports whether the deletion of an object has begun, and its creation hasn't ended.
func (n *node) isBeingReplaced() bool {
	return n.planned != nil && n.planned.Op == plan.OpReplace && !n.started.IsZero() && n.phase != phaseSettled &&
		(n.step != stepCreate || n.phase != phaseWaiting && n.phase != phaseExplaining)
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
