package apply

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// PendingObject is an object that the run is working on.
type PendingObject struct {
	Ref object.Ref
	// Reason says what the run waits for; empty while a request is in flight.
	Reason  string
	Elapsed time.Duration
}

// heartbeat reports the pending objects whenever there were only routine events for some time. So the user sees
// that the run is alive.
func (r *run) heartbeat() {
	every := r.exec.Heartbeat
	if every <= 0 {
		return
	}
	quiet := r.clock.Since(r.events.lastEvent)
	if quiet >= every {
		r.events.send(Event{Type: EventProgress, Elapsed: r.clock.Since(r.start), Pending: r.listPending()})
		quiet = 0
	}
	r.loop.Schedule(every-quiet, r.heartbeat)
}

// listPending lists the objects that the run is working on, the oldest first.
func (r *run) listPending() []PendingObject {
	out := []PendingObject{}
	for _, n := range r.nodes {
		e := n.gated
		if e != nil {
			out = append(out, PendingObject{Ref: e.Ref(), Reason: e.Reason, Elapsed: r.clock.Since(e.Time) + e.Elapsed})
		}
		if n.planned == nil {
			continue
		}
		p := PendingObject{Ref: n.planned.Ref, Elapsed: r.clock.Since(n.startTime())}
		switch n.phase {
		case phasePausing:
			p.Reason = n.retryReason
		case phaseWaiting, phaseExplaining, phaseSettled: // a settled object may be unstable
			p.Reason = r.waiter.Describe(n.id)
		}
		if n.isBusy() || p.Reason != "" {
			out = append(out, p)
		}
	}
	slices.SortStableFunc(out, func(a, b PendingObject) int { return int(b.Elapsed - a.Elapsed) })
	return out
}

func (n *node) isBusy() bool {
	switch n.phase {
	case phaseRunning, phasePausing, phaseWaiting, phaseExplaining:
		return true
	default:
		return false
	}
}

// startTime is the time of the object's first request. For an unchanged object it is the start of
// the wait.
func (n *node) startTime() time.Time {
	if n.started.IsZero() {
		return n.applied
	}
	return n.started
}

// newEndEvent is the last event of a run.
func newEndEvent(out Result, runErr error) Event {
	e := Event{Type: EventEnded, Elapsed: out.Elapsed, Counts: &out.Counts, Verdict: out.Verdict}
	if runErr != nil {
		e.Reason = runErr.Error()
	}
	if runErr != nil && !out.Interrupted {
		e.Verdict = VerdictFailed
	}
	return e
}

// EventsWithoutWrites returns the events of a run that has nothing to write, or may write nothing: one for
// each object with a known outcome, and EventEnded.
func EventsWithoutWrites(p *plan.Plan, now time.Time) []Event {
	out := Result{}
	var events []Event
	for _, o := range p.Objects {
		e := Event{
			Time:      now,
			Manifest:  o.Manifest,
			Op:        o.Op,
			Reason:    o.Reason,
			Total:     len(p.Objects),
			Group:     o.Ref.Group,
			Kind:      o.Ref.Kind,
			Namespace: o.Ref.Namespace,
			Name:      o.Ref.Name,
		}
		result := ObjectResult{Op: o.Op}
		switch o.Op {
		case plan.OpNone, plan.OpExists, plan.OpSkip:
			e.Type = EventUnchanged
			result.Outcome = OutcomeUnchanged
		case plan.OpRefuse, plan.OpBlocked:
			e.Type = EventRefused
			result.Outcome = OutcomeRefused
		case plan.OpError:
			e.Type = EventFailed
			result.Outcome = OutcomeFailed
			if o.Err != nil {
				e.Reason = errorText(o.Err)
			}
		default:
			continue
		}
		out.Objects = append(out.Objects, result)
		e.Settled = len(out.Objects)
		events = append(events, e)
	}
	out.count()
	return append(events, Event{
		Time:    now,
		Type:    EventEnded,
		Counts:  &out.Counts,
		Verdict: out.Verdict,
		Settled: len(out.Objects),
		Total:   len(p.Objects),
	})
}
