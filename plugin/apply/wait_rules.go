package apply

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// judgeReadiness judges a state of the node's object by the user's rules and the built-in ones.
func (r *run) judgeReadiness(n *node, u *unstructured.Unstructured) readiness.Verdict {
	return readiness.Of(u, append(slices.Clip(r.readinessRules(n)), readiness.NewImagesRun(n.planned.Live))...)
}

// hasReadinessRule reports whether a rule of the user decides when the object is ready.
func (r *run) hasReadinessRule(n *node, u *unstructured.Unstructured) bool {
	return readiness.IsRuled(u, r.readinessRules(n)...)
}

func (r *run) readinessRules(n *node) []readiness.Rule {
	return rules.ReadinessRules(n.planned.Strategy, r.exec.Policy.WaitRules)
}

// failingCondition is a condition that counts as a failure after some time.
type failingCondition struct {
	condition string
	since     time.Time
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
		if !r.mustWait(n) { // the run waited only for the sake of the dependants
			r.recordAwaited(n, false)
			r.setOutcome(n, n.successOutcome(), explanation{})
			return
		}
	}
	if verdict.Held {
		r.judgePaused(n, verdict.Reason)
		return
	}
	r.claims.add(n) // the claim's class may be new
	switch {
	case verdict.IsUnchecked && verdict.EndsAfter == 0:
		r.endUnchecked(n, verdict)
	case verdict.EndsAfter == 0:
		n.failing = failingCondition{}
	case n.failing.condition != verdict.Condition:
		n.failing = failingCondition{condition: verdict.Condition, since: r.clock.Now()}
		begun := n.failing
		r.schedule(verdict.EndsAfter, func() {
			switch {
			case n.phase != phaseWaiting || n.failing != begun:
			case verdict.IsUnchecked:
				r.endUnchecked(n, verdict)
			default:
				reason := verdict.Reason + " (for " + verdict.EndsAfter.String() + ")"
				r.judgeFailed(n, readiness.Verdict{State: readiness.Failed, Reason: reason})
			}
		})
	}
}

// endUnchecked ends the wait for an object whose readiness can't be known. The run goes on as if it didn't wait for it.
func (r *run) endUnchecked(n *node, verdict readiness.Verdict) {
	text := r.scrub(n.planned, verdict.Describe())
	n.isUnchecked = true
	r.recordAwaited(n, false)
	r.warn(n, text)
	r.setOutcome(n, n.successOutcome(), explanation{reason: text})
}

// isExemptFromWait reports whether dependants and deletions may start although the object isn't ready.
func (n *node) isExemptFromWait() bool { return n.isUnchecked || n.planned.Strategy.NoWait }
