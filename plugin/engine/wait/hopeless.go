package wait

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Without FailIfStuck, a fault only ends a wait when it has lasted for Limits.Fault.

const (
	// maxPause is how long a fault may be out of sight, such as between a restart and the next crash.
	maxPause = time.Minute
	// defaultProgressDeadline is what the server gives a Deployment. Many exported files have it.
	defaultProgressDeadline = int64(600)
)

// spell is a series of lists of Pods in which a container had one fault.
type spell struct {
	fault       string
	first, last time.Time
}

func (p *spell) note(fault string, now time.Time) {
	if p.fault != fault || now.Sub(p.last) > maxPause {
		*p = spell{fault: fault, first: now}
	}
	p.last = now
}

// lastingFault is a fault with the time at which this run first saw it. It is zero without a fault.
type lastingFault struct {
	readiness.Fault
	since time.Time
}

// findOldestFault prefers a final fault to all others.
func (s *subject) findOldestFault(troubles []readiness.Trouble) (oldest lastingFault) {
	for _, trouble := range troubles {
		next := lastingFault{trouble.Fault, s.containers.findFor(trouble).spell.first}
		if next.IsFinal {
			return next
		}
		if oldest.Text == "" || next.since.Before(oldest.since) {
			oldest = next
		}
	}
	return oldest
}

// findFaultLimit returns 0 if the user has set a time limit, for the run or for this object.
func (s *subject) findFaultLimit() time.Duration {
	deadline := object.Field(s.Planned.Desired.Body, "spec", "progressDeadlineSeconds")
	if s.Planned.Strategy.WaitTimeout > 0 || (deadline != nil && deadline != defaultProgressDeadline) {
		return 0
	}
	return s.config.Limits.Fault
}

// isHopeless reports whether the wait should end. An operator's failing Pods may need its other ones, which only start.
func (s *subject) isHopeless(fault lastingFault, all []readiness.Trouble, now time.Time) bool {
	isAtWork := func(t readiness.Trouble) bool {
		return t.Pod.IsPulling() || (!kinds.IsWorkload(s.Planned.Ref) && !t.IsBroken())
	}
	limit := s.findFaultLimit()
	return fault.IsFinal || (limit > 0 && now.Sub(fault.since) >= limit && !slices.ContainsFunc(all, isAtWork))
}

// endHopeless has the result that the time limit would have had.
func (t *step) endHopeless(s *subject, fault lastingFault, text string) {
	if !fault.IsFinal {
		text += " (for " + s.findFaultLimit().String() + ")"
	}
	if s.mayStayUnready() && s.decideBefore(t.now).State != readiness.Ready {
		t.tolerate(s, s.describe().whole)
		return
	}
	t.failWithCause(s, s.describeLastState().withPrefix(text+": "))
}
