package apply

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"

// send completes an event and passes it to the receiver.
func (r *run) send(e Event) {
	e.Time = r.clock.Now()
	if !e.IsRoutine {
		r.lastEvent = e.Time
	}
	if r.exec.Events == nil {
		return
	}
	e.Settled = max(0, r.total-r.open)
	e.Total = r.total
	r.exec.Events(e)
}

func (r *run) sendEvent(n *node, t EventType, reason string) {
	r.send(r.newEvent(n, t, explanation{reason: reason}))
}

func (r *run) newEvent(n *node, t EventType, why explanation) Event {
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
	if t == EventWaiting {
		e.Inspect = r.inspector(n)
	}
	if !n.started.IsZero() {
		e.Elapsed = r.clock.Since(n.started)
	}
	return e
}

// warn reports a problem that doesn't stop the object.
func (r *run) warn(n *node, text string) { r.send(r.newWarning(n, r.scrub(n.planned, text))) }

// newWarning also adds the masked text to the result.
func (r *run) newWarning(n *node, text string) Event {
	r.warnings = append(r.warnings, n.name()+": "+text)
	return r.newEvent(n, EventWarning, explanation{reason: text})
}

// warnAbout reports a problem of a manifest.
func (r *run) warnAbout(manifest, text string) {
	r.warnings = append(r.warnings, text)
	r.send(Event{Type: EventWarning, Manifest: manifest, Reason: text})
}

// sendOutcome reports the outcome of an object, unless EventApplied was already its last event.
func (r *run) sendOutcome(n *node) {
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

// result collects the outcomes of all objects, including those that the plan only mentions.
func (r *run) result(others ...ObjectResult) Result {
	out := Result{
		Interrupted: r.interrupted,
		TimedOut:    r.timedOut,
		Warnings:    r.warnings,
		Elapsed:     r.clock.Since(r.start),
		Objects:     make([]ObjectResult, 0, r.total),
		Gates:       r.failedGates,
		Hooks:       r.hooks,
		Held:        r.explainFailures(),
	}
	for _, n := range r.nodes {
		o := n.shown
		if o == nil || (n.isOutside && !n.hasFailed()) {
			continue
		}
		out.Objects = append(out.Objects, ObjectResult{
			Manifest:    o.Manifest,
			Ref:         o.Ref,
			Op:          o.Op,
			Outcome:     n.outcome,
			Ready:       n.ready,
			Written:     n.written || n.mayBeWritten,
			Unready:     n.unready,
			HasLog:      n.explanation.hasLog,
			Reason:      n.explanation.reason,
			Details:     n.explanation.details,
			Notes:       n.notes,
			Elapsed:     n.elapsed,
			Err:         n.explanation.err,
			Restart:     n.explanation.restart,
			BrokenSince: n.explanation.brokenSince,
			IsUndone:    n.isUndone,
			IsRestored:  n.isRestored,
			IsOutside:   n.isOutside,
			JobEnd:      n.jobEnd,
		})
	}
	out.Objects = append(out.Objects, others...)
	out.count()
	return out
}

// newUnstartedResult is the result of a run that couldn't start.
func (r *run) newUnstartedResult(err error) Result {
	for _, n := range r.nodes {
		if n.planned == nil {
			continue
		}
		n.phase = phaseSettled
		n.outcome = OutcomeLeft
		n.explanation = explanation{reason: "not started: " + err.Error(), err: err}
		if n.planned.Op == plan.OpNone {
			n.outcome = OutcomeUnchanged
			n.explanation = explanation{}
		}
	}
	out := r.result()
	out.Verdict = VerdictFailed
	return out
}
