package apply

import (
	"cmp"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// maxOperatorLead is how long later objects and hooks wait for an operator. It may need one of them, as a
// Certificate needs its Issuer.
const maxOperatorLead = 30 * time.Second

// minPause is how long the pause of a written workload must last. Argo Rollouts repeats the pause of the earlier
// release in its first answer.
const minPause = time.Second

// operatorWait is the state of the wait for a custom resource.
type operatorWait struct {
	// isBinding is set if the operator's reports may hold or fail the run.
	isBinding bool
	// hasNewSpec is set if the operator works on a change of this run, or of an earlier one that didn't finish.
	hasNewSpec bool
	// unanswered is the object after the write, until the operator has answered it.
	unanswered *unstructured.Unstructured
}

// beginOperatorWait decides what the run expects from the operator of an object. u is as in waitReady.
func (r *run) beginOperatorWait(n *node, u *unstructured.Unstructured) {
	o := n.planned
	if kinds.IsBuiltIn(o.Ref.Group) {
		return
	}
	before := &unstructured.Unstructured{Object: o.Live}
	isNew := n.written && before.GetUID() != u.GetUID()
	isChanged := n.written && before.GetGeneration() != u.GetGeneration()
	hasNewSpec := r.exec.Policy.AwaitsOperators && (isNew || isChanged || o.Awaited)
	if r.judgeByRules(n, u).Source == readiness.FromRule {
		n.operator.hasNewSpec = hasNewSpec && r.isRuledByUser(n, u) && r.needsStatus(n, u)
		return
	}
	isBinding := isNew || o.Awaited || n.reload.isExpected || (n.written && !r.wasUnhealthy(n, before))
	n.operator = operatorWait{isBinding: isBinding}
	hasStatus := rules.ExpectsAnswer(u, o.Mapping.HasStatus())
	if !isNew {
		hasStatus = !readiness.IsSilent(before) && rules.ExpectsAnswer(u, true)
	}
	hasOwnStatus := o.Status != nil || o.Send["status"] != nil
	isOperated := hasStatus && !hasOwnStatus
	if isOperated && (isNew || isChanged) {
		n.operator.unanswered = u
	}
	n.operator.hasNewSpec = hasNewSpec && isBinding && isOperated
	// kstatus holds the dependants for as long as it takes.
	if readiness.ByStatus(u).State == readiness.Ready {
		r.schedule(r.findOperatorLead(n), func() { r.releaseDependants(n) })
	}
}

// needsStatus reports whether an object wouldn't be ready without its status. A rule may turn the wait off.
func (r *run) needsStatus(n *node, u *unstructured.Unstructured) bool {
	body := maps.Clone(u.Object)
	delete(body, "status")
	return r.judgeByRules(n, &unstructured.Unstructured{Object: body}).State != readiness.Ready
}

// noteAnswer reports whether a state of the object is the operator's first answer to the write.
func (n *node) noteAnswer(u *unstructured.Unstructured) bool {
	written := n.operator.unanswered
	if written == nil || !readiness.HasAnswered(written, u) {
		return false
	}
	n.operator.unanswered = nil
	return true
}

// wasUnhealthy reports whether an object was in trouble before the run. A workload that is under way isn't, since
// its autoscaler often causes that.
func (r *run) wasUnhealthy(n *node, before *unstructured.Unstructured) bool {
	verdict := r.judgeByRules(n, before)
	switch {
	case verdict.State == readiness.Ready || verdict.IsPaused:
		return false
	case kinds.IsWorkload(n.planned.Ref):
		return verdict.State == readiness.Failed || verdict.EndsAfter > 0
	default:
		return true
	}
}

// weighOperator turns the verdict on a custom resource into the one that the run acts on.
func (r *run) weighOperator(n *node, u *unstructured.Unstructured, verdict readiness.Verdict) readiness.Verdict {
	plain := readiness.ByStatus(u)
	isUnanswered := n.operator.unanswered != nil
	switch {
	case !r.exec.Policy.AwaitsOperators:
		return plain
	case verdict.IsPaused:
		return n.weighPause(u, verdict)
	case isUnanswered && plain.State == readiness.Ready && (verdict.State == readiness.Ready || n.planned.Live == nil):
		return readiness.Silence()
	case verdict.State == readiness.Ready:
		return verdict
	case n.operator.isBinding:
		if verdict.IsUnchecked { // changing signs don't start the time again
			verdict.EndsAfter = max(0, verdict.EndsAfter-r.clock.Since(n.applied))
		}
		return verdict
	case plain.State != readiness.Ready:
		plain.Reason = cmp.Or(verdict.Reason, plain.Reason)
		return plain
	case n.written:
		before := r.judgeByRules(n, &unstructured.Unstructured{Object: n.planned.Live})
		return readiness.Verdict{Reason: "it wasn't ready before this run: " + before.Reason, IsUnchecked: true}
	default:
		return readiness.Verdict{Reason: verdict.Reason, IsUnchecked: true}
	}
}

// weighPause delays a pause that may be from before the write.
func (n *node) weighPause(u *unstructured.Unstructured, verdict readiness.Verdict) readiness.Verdict {
	switch {
	case n.written && kinds.IsWorkload(n.planned.Ref):
		verdict.EndsAfter = minPause
		verdict.Condition = "pause"
	case n.operator.unanswered != nil && !readiness.IsSuspendedBySpec(u):
		verdict.EndsAfter = readiness.MaxSilence
		verdict.Condition = "earlier pause"
	}
	return verdict
}

func (r *run) findOperatorLead(n *node) time.Duration {
	if r.exec.Policy.NoWait {
		return 0
	}
	return min(maxOperatorLead, r.shortestTimeout(n)/3)
}

// releaseDependants starts the objects and hooks that only the user's order puts after a custom resource. Deletions
// and traffic keep waiting.
func (r *run) releaseDependants(n *node) {
	if n.phase != phaseWaiting {
		return
	}
	r.openEdgesIf(n, func(d dependant) bool { return d.edge.Origin == order.Asked && d.edge.Need <= order.NeedReady })
	r.endNeedlessWait(n)
}

// findRecoveryTime returns how long the run's other work may still cure the failure that an operator reports.
func (r *run) findRecoveryTime() (rest time.Duration) {
	for _, other := range r.nodes {
		switch {
		case other.phase == phaseSettled:
			rest = max(rest, readiness.MinFailure-r.clock.Since(other.succeeded))
		case other.phase == phaseBlocked, other.failing.isFailure:
		case other.planned == nil, other.planned.Op.Writes(), other.planned.Awaited, other.isReloaded():
			return readiness.MinFailure
		}
	}
	return rest
}
