package hookstate

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// Result is the end of a run.
type Result struct {
	// Number is the number of the recorded run, from 1.
	Number int
	Began  time.Time
	Took   time.Duration
	// Objects counts the objects in its snapshots.
	Objects int
	Error   string
	Panic   string
}

// outcome is the last result of a binding. The zero value means that the binding hasn't run.
type outcome struct {
	Result
	// awaitsRetry means that the failure began with earlier settings.
	awaitsRetry bool
}

// Run is a run in progress. End or Cancel ends it.
type Run struct {
	states  *States
	call    hook.Pending
	isEvent bool
	// settings and wasConfiguring are from the start of the run.
	settings       int
	wasConfiguring bool
}

// BeginRun records the start of a run. isEvent is false for the stages and the synchronizations of a
// reconciliation.
func (s *States) BeginRun(call hook.Pending, isEvent bool) Run {
	for _, b := range s.findBindings(call) {
		b.running++
	}
	return Run{
		states:         s,
		call:           call,
		isEvent:        isEvent,
		settings:       s.settings,
		wasConfiguring: s.isConfiguring,
	}
}

// Cancel ends a run that was stopped. Its bindings keep their earlier outcomes.
func (r Run) Cancel() {
	for _, b := range r.states.findBindings(r.call) {
		b.running--
	}
}

// End stores the result for each binding of the run.
func (r Run) End(result Result) {
	for _, b := range r.states.findBindings(r.call) {
		b.running--
		last := &b.ofReconciliation
		if r.isEvent {
			last = &b.ofEvent
		}
		last.awaitsRetry = result.Error != "" && r.isInconclusive(*last)
		last.Result = result
	}
	r.updateLastRun(result)
}

// isInconclusive reports whether the new settings may still fix a failure of this run. The retry of an
// event may need their objects, so it only counts after the apply.
func (r Run) isInconclusive(previous outcome) bool {
	if r.settings != r.states.settings {
		return true
	}
	return r.isEvent && r.wasConfiguring && previous.awaitsRetry
}

func (r Run) updateLastRun(result Result) {
	last := r.states.lastRuns[r.call.Hook.ID]
	last.Began = result.Began.UTC().Format(time.RFC3339)
	last.Took = result.Took.Round(time.Millisecond).String()
	last.Why = hook.Doing(r.call.Triggers)
	last.Error = result.Error
	last.Runs++
	if result.Error != "" {
		last.Failures++
	}
	if r.call.IsScheduled() {
		last.Failing++
		if result.Error == "" {
			last.Failing = 0
		}
	}
	r.states.lastRuns[r.call.Hook.ID] = last
}
