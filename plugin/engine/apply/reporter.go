package apply

import (
	"fmt"
	"time"
)

// reporter sends the events of a run, and keeps its warnings for the result.
type reporter struct {
	*scope
	// countOpen returns the number of objects without an outcome.
	countOpen func() int
	// inspector returns Event.Inspect for an object.
	inspector func(*node) func() []string

	warnings  []string
	lastEvent time.Time // time of the last event that isn't routine
	// advised has the advice about hooks that was sent, and the objects that one was sent about.
	advised map[string]bool
}

func newReporter(s *scope, countOpen func() int, inspector func(*node) func() []string) *reporter {
	return &reporter{scope: s, countOpen: countOpen, inspector: inspector, advised: map[string]bool{}}
}

// send completes an event and passes it to the receiver.
func (r *reporter) send(e Event) {
	e.Time = r.clock.Now()
	if !e.IsRoutine {
		r.lastEvent = e.Time
	}
	if r.exec.Events == nil {
		return
	}
	e.Total = len(r.plan.Objects)
	e.Settled = max(0, e.Total-r.countOpen())
	r.exec.Events(e)
}

func (r *reporter) sendEvent(n *node, t EventType, reason string) {
	r.send(r.newEvent(n, t, explanation{reason: reason}))
}

func (r *reporter) newEvent(n *node, t EventType, why explanation) Event {
	o := n.planned
	e := Event{
		Type:      t,
		Manifest:  o.Manifest,
		Op:        o.Op,
		Reason:    why.reason,
		Details:   why.details,
		Summary:   why.summary,
		Ready:     n.ready,
		Stuck:     n.isStuck && (t == EventWaiting || t == EventFailed),
		Group:     o.Ref.Group,
		Kind:      o.Ref.Kind,
		Namespace: o.Ref.Namespace,
		Name:      o.Ref.Name,
	}
	e.Differences = why.differences
	e.IsSuspended = t == EventReady && n.isSuspended
	e.IsRoutine = t == EventReady && n.written && !n.hasWaited && !n.isSuspended && why.reason == ""
	if t == EventWaiting {
		n.hasWaited = true
		e.Inspect = r.inspector(n)
	}
	if !n.started.IsZero() {
		e.Elapsed = r.clock.Since(n.started)
	}
	return e
}

// warn reports a problem that doesn't stop the object.
func (r *reporter) warn(n *node, text string) {
	r.send(r.newWarning(n, r.texts.scrub(n.planned, text)))
}

// newWarning also adds the masked text to the result.
func (r *reporter) newWarning(n *node, text string) Event {
	r.warnings = append(r.warnings, n.name()+": "+text)
	return r.newEvent(n, EventWarning, explanation{reason: text})
}

// warnAbout reports a problem of a manifest.
func (r *reporter) warnAbout(manifest, text string) {
	r.warnings = append(r.warnings, text)
	r.send(Event{Type: EventWarning, Manifest: manifest, Reason: text})
}

// sendOutcome reports the outcome of an object, unless EventApplied was already its last event.
func (r *reporter) sendOutcome(n *node) {
	t := outcomeEventType(n)
	if t == EventApplied && !n.isUnconfirmed {
		return
	}
	e := r.newEvent(n, t, n.explanation)
	e.Op = n.shown.Op
	r.send(e)
}

func outcomeEventType(n *node) EventType {
	switch n.outcome {
	case OutcomeUnchanged:
		return EventUnchanged
	case OutcomeApplied:
		switch {
		case n.ready:
			return EventReady
		case n.interrupted:
			return EventLeft
		default:
			return EventApplied
		}
	case OutcomeDeleted:
		return EventDeleted
	case OutcomeKept:
		return EventKept
	case OutcomeRefused:
		return EventRefused
	case OutcomeSkipped:
		return EventSkipped
	case OutcomeLeft:
		return EventLeft
	default:
		return EventFailed
	}
}

// adviseOnHooks names the hooks that still wait for an object.
func (r *reporter) adviseOnHooks(n *node) {
	for _, text := range n.listHookAdvice() {
		if !r.advised[text] {
			r.advised[text] = true
			r.send(Event{Type: EventWarning, Manifest: n.planned.Manifest, Reason: text})
		}
	}
}

// adviseOnTraffic names the objects whose traffic still waits for a workload.
func (r *reporter) adviseOnTraffic(n *node) {
	for _, d := range n.dependants {
		mover := d.node.planned
		movesTraffic := mover != nil && mover.Handover.MovesTraffic
		if d.isResolved || !movesTraffic || d.node.phase != phaseBlocked || r.advised[mover.Ref.String()] {
			continue
		}
		r.advised[mover.Ref.String()] = true
		r.send(Event{Type: EventWarning, Manifest: mover.Manifest, Reason: fmt.Sprintf(
			"%s keeps its old target until %s is ready. If the new Pods need that change first, use --wait=false", mover.Ref.Brief(), n.planned.Ref.Brief())})
	}
}
