package apply

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// judgeReadiness returns the verdict that the run acts on.
func (r *run) judgeReadiness(n *node, u *unstructured.Unstructured) readiness.Verdict {
	verdict := r.judgeByRules(n, u)
	if verdict.Source != readiness.FromRule {
		verdict = r.weighOperator(n, u, verdict)
	}
	if verdict.Reason != "" && !kinds.IsBuiltIn(n.planned.Ref.Group) { // an operator may quote any Secret that it reads
		verdict.Reason = r.logs().Scrub(verdict.Reason)
	}
	return verdict
}

// judgeByRules judges a state of the node's object by the user's rules and the built-in ones.
func (r *run) judgeByRules(n *node, u *unstructured.Unstructured) readiness.Verdict {
	judge := rules.Judge{
		Strategy:  n.planned.Strategy,
		WaitRules: r.exec.Policy.WaitRules,
		Binding:   r.bindings[readiness.FindDecidingClass(u.Object)],
		Before:    n.planned.Live,
	}
	return judge.Decide(u)
}

// hasReadinessRule reports whether a rule of the user or the table of operators decides when the object is ready.
func (r *run) hasReadinessRule(n *node, u *unstructured.Unstructured) bool {
	return readiness.IsRuled(u, rules.ReadinessRules(n.planned.Strategy, r.exec.Policy.WaitRules)...)
}

// isRuledByUser is hasReadinessRule without the table of operators.
func (r *run) isRuledByUser(n *node, u *unstructured.Unstructured) bool {
	return r.hasReadinessRule(n, u) && r.judgeByRules(n, u).Source == readiness.FromRule
}

// failingCondition is a condition that ends the wait after some time.
type failingCondition struct {
	condition string
	since     time.Time
	isFailure bool
}

// judgeWaiting continues the wait. It starts dependants if a rule unblocks them, and fails the
// object once a failing condition has lasted too long.
func (r *run) judgeWaiting(n *node, verdict readiness.Verdict) {
	r.setReason(n, verdict.Reason)
	if readiness.IsHalfway(n.latest) {
		r.openEdges(n, order.NeedHalfway)
	}
	if verdict.Unblock {
		r.openEdges(n, order.NeedReady)
		if r.endNeedlessWait(n) {
			return
		}
	}
	if verdict.Held {
		r.judgePaused(n, verdict.Reason)
		return
	}
	r.readClass(n)
	switch {
	case endsWithoutFailure(verdict) && verdict.EndsAfter == 0:
		r.endUnconfirmed(n)
	case verdict.EndsAfter == 0:
		n.failing = failingCondition{}
	case n.failing.condition != verdict.Condition:
		n.failing = failingCondition{
			condition: verdict.Condition,
			since:     r.clock.Now(),
			isFailure: !endsWithoutFailure(verdict),
		}
		r.scheduleEnd(n, verdict, verdict.EndsAfter)
	}
}

// scheduleEnd ends the wait after some time, if the condition of the verdict holds until then.
func (r *run) scheduleEnd(n *node, verdict readiness.Verdict, after time.Duration) {
	begun := n.failing
	r.schedule(after, func() {
		switch {
		case n.phase != phaseWaiting || n.failing != begun:
		case endsWithoutFailure(verdict):
			r.endUnconfirmed(n)
		case verdict.Source != readiness.FromRule && r.findRecoveryTime() > 0:
			r.scheduleEnd(n, verdict, r.findRecoveryTime())
		default:
			reason := n.waitReason + " (for " + verdict.EndsAfter.String() + ")"
			r.judgeFailed(n, readiness.Verdict{State: readiness.Failed, Reason: reason})
		}
	})
}

// endNeedlessWait ends a wait that was only for the sake of dependants, once they have started.
func (r *run) endNeedlessWait(n *node) (hasEnded bool) {
	if r.mustWait(n) {
		return false
	}
	r.recordAwaited(n, false)
	r.setOutcome(n, n.successOutcome(), explanation{})
	return true
}

// isInconclusive reports whether a time limit ends the wait for an object without a failure. A general sign of
// failure only counts once it has lasted.
func (r *run) isInconclusive(n *node) bool {
	if n.phase != phaseWaiting || n.step == stepGone {
		return false
	}
	verdict := r.judgeReadiness(n, n.latest)
	if r.awaitsReloader(n) && verdict.State == readiness.Ready {
		return true
	}
	hasLasted := n.failing.isFailure && r.clock.Since(n.failing.since) >= verdict.EndsAfter
	return endsWithoutFailure(verdict) || (verdict.Source == readiness.FromSigns && !hasLasted)
}

func endsWithoutFailure(verdict readiness.Verdict) bool {
	return verdict.IsUnchecked || verdict.IsPaused
}

// endUnconfirmed ends the wait for an object that is paused, or whose readiness can't be known. The run goes on as if it
// didn't wait for it.
func (r *run) endUnconfirmed(n *node) {
	reason := "not checked: " + n.waitReason
	verdict := r.judgeReadiness(n, n.latest)
	if verdict.IsPaused {
		reason = verdict.Describe()
	}
	text := r.scrub(n.planned, reason)
	n.isUnconfirmed = true
	r.recordAwaited(n, n.holdsTraffic()) // the next run mustn't move the traffic either
	kind := n.planned.Ref.GroupKind().String()
	if n.operator.unanswered == nil || !r.advised[kind] {
		r.advised[kind] = n.operator.unanswered != nil // one warning is enough for a silent operator
		r.warn(n, text)
	}
	r.setOutcome(n, n.successOutcome(), explanation{reason: text})
}

// isExemptFromWait reports whether dependants and deletions may start although the object isn't ready.
func (n *node) isExemptFromWait() bool { return n.isUnconfirmed || n.planned.Strategy.NoWait }
