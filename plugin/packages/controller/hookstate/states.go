package hookstate

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// progress is the position of the application between its hooks.
type progress int

const (
	// initializing: the beforeHelm hooks haven't succeeded since the package was loaded.
	initializing progress = iota
	// applying: the first apply since then is running.
	applying
	// confirming: that apply has changed nothing, as after a restart. The afterHelm hooks come next.
	confirming
	// awaitingAfterHelm: an apply has changed the release. The afterHelm hooks come next.
	awaitingAfterHelm
	reconciled
)

// States has the states of the hooks of one loaded package. The zero value has no hooks.
type States struct {
	bindings []*bindingState
	lastRuns map[string]report.LastRun
	progress progress
	// isStopped is set while the package is being replaced or uninstalled.
	isStopped bool
	// settings counts the changes of the settings. isConfiguring lasts until they are applied.
	settings      int
	isConfiguring bool
	// taskFailure is the failure of the task that starts or stops the hooks, or nil.
	taskFailure *status.Condition
}

// bindingState is the state of one binding of a hook.
type bindingState struct {
	hook    *hook.Hook
	trigger hook.Trigger
	running int
	// ofReconciliation is the last run for a stage or a synchronization. ofEvent is the last run for
	// an event or a schedule.
	ofReconciliation outcome
	ofEvent          outcome
	filterError      string
}

// New returns the states of hooks that haven't run yet.
func New(set *hook.Set) *States {
	s := &States{lastRuns: map[string]report.LastRun{}}
	for _, h := range slices.Concat(set.Hooks, set.Ready) {
		for _, trigger := range h.Triggers() {
			s.bindings = append(s.bindings, &bindingState{hook: h, trigger: trigger})
		}
	}
	return s
}

// findBindings returns the bindings that a call runs.
func (s *States) findBindings(call hook.Pending) []*bindingState {
	var found []*bindingState
	for _, b := range s.bindings {
		if b.hook == call.Hook && slices.ContainsFunc(call.Triggers, b.trigger.HasSameBinding) {
			found = append(found, b)
		}
	}
	return found
}

// SetFilterError stores the current error of a binding's filter. "" means that the filter works.
func (s *States) SetFilterError(h *hook.Hook, name, text string) {
	for _, b := range s.findBindings(hook.Pending{Hook: h, Triggers: []hook.Trigger{hook.Synchronized(name)}}) {
		b.filterError = text
	}
}

// SetTaskFailure stores the last result of the task that starts or stops the hooks. nil is a success.
func (s *States) SetTaskFailure(failure *status.Condition) { s.taskFailure = failure }

// BeginReconciliation makes the states count again after Stop.
func (s *States) BeginReconciliation() {
	if s.isStopped {
		s.isStopped = false
		s.progress = initializing
	}
}

// BeginApply records that the beforeHelm hooks have succeeded.
func (s *States) BeginApply() { s.progress = max(s.progress, applying) }

// EndApply records a successful apply. isChanged means new objects, new settings or a new version.
func (s *States) EndApply(isChanged bool) {
	isAfterHelm := func(b *bindingState) bool { return b.trigger.Binding == binding.AfterHelm }
	if !slices.ContainsFunc(s.bindings, isAfterHelm) {
		return
	}
	if isChanged {
		s.progress = awaitingAfterHelm
		return
	}
	s.progress = max(s.progress, confirming)
}

// EndReconciliation records that the afterHelm hooks have succeeded, and that their values are applied.
func (s *States) EndReconciliation() {
	s.progress = reconciled
	s.isConfiguring = false
}

// ChangeSettings makes all failed runs wait for a retry with the new settings.
func (s *States) ChangeSettings() {
	s.settings++
	s.isConfiguring = true
	s.taskFailure = nil
	for _, b := range s.bindings {
		b.ofReconciliation.awaitsRetry = b.ofReconciliation.Error != ""
		b.ofEvent.awaitsRetry = b.ofEvent.Error != ""
	}
}

// IsConfiguring reports whether new settings aren't applied yet.
func (s *States) IsConfiguring() bool { return s.isConfiguring }

// AwaitsRetry reports whether a binding of a call still has a failure from earlier settings.
func (s *States) AwaitsRetry(call hook.Pending) bool {
	return slices.ContainsFunc(s.findBindings(call), func(b *bindingState) bool { return b.ofEvent.awaitsRetry })
}

// Stop keeps the states out of the conditions, because the package is being replaced or uninstalled.
func (s *States) Stop() {
	s.isStopped = true
	s.taskFailure = nil
}

// IsStopped reports whether Stop is in effect.
func (s *States) IsStopped() bool { return s.isStopped }

// Reset forgets all outcomes. Call it after the watches and the queued runs were dropped.
func (s *States) Reset() {
	s.taskFailure = nil
	for _, b := range s.bindings {
		b.ofReconciliation = outcome{}
		b.ofEvent = outcome{}
		b.filterError = ""
	}
}

// HasFailedStage reports whether the last run of a hook for one of its stages has failed.
func (s *States) HasFailedStage(h *hook.Hook) bool {
	return slices.ContainsFunc(s.bindings, func(b *bindingState) bool {
		return b.hook == h && b.trigger.Binding != binding.OnKubernetes && b.ofReconciliation.Error != ""
	})
}
