package apply

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// result collects the outcomes of all objects, including those that the plan only mentions.
func (r *run) result(others ...ObjectResult) Result {
	out := Result{
		Interrupted: r.interrupted,
		TimedOut:    r.timedOut,
		Warnings:    r.events.warnings,
		Elapsed:     r.clock.Since(r.start),
		Objects:     make([]ObjectResult, 0, len(r.plan.Objects)),
		Gates:       r.failedGates,
		Hooks:       r.hooks,
		Held:        r.stalls.explainFailures(),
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
