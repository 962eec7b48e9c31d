package hookstate

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

// failure is the reason why a binding doesn't work.
type failure struct {
	outcome
	reason string
}

// findFailure returns the most important failure of a binding. Its Error is "" if the binding works.
func (b *bindingState) findFailure() failure {
	var waiting failure
	for _, candidate := range []failure{
		{b.ofReconciliation, toStageReason(b.trigger.Binding)},
		{outcome{Result: Result{Error: b.filterError}}, status.ReasonFilterFailed},
		{b.ofEvent, status.ReasonEventHookFailed},
	} {
		if candidate.awaitsRetry {
			waiting = candidate
		} else if candidate.Error != "" {
			return candidate
		}
	}
	return waiting
}

func toStageReason(stage binding.Type) string {
	switch stage {
	case binding.OnKubernetes:
		return status.ReasonSyncHookFailed
	case binding.OnStartup:
		return status.ReasonStartupHookFailed
	}
	return status.ReasonHookFailed
}

func (b *bindingState) canFail() bool { return b.hook.AllowsFailure([]hook.Trigger{b.trigger}) }

// isRequired reports whether a failure of the binding counts for HooksProcessed. The task of an
// uninstall reports the delete hooks, and readiness hooks have their own condition.
func (b *bindingState) isRequired() bool {
	isDeleteHook := b.trigger.Binding == binding.BeforeDeleteHelm || b.trigger.Binding == binding.AfterDeleteHelm
	return !isDeleteHook && !b.hook.TellsReadiness() && !b.canFail()
}

// Conditions computes HooksProcessed and IsReady. It omits a condition while nothing is known about it.
func (s *States) Conditions() []status.Condition {
	if s.taskFailure != nil {
		return []status.Condition{*s.taskFailure}
	}
	if s.isStopped {
		return nil
	}
	var conditions []status.Condition
	if processed, isKnown := s.computeProcessed(); isKnown {
		conditions = append(conditions, processed)
	}
	if ready, isKnown := s.computeReadiness(); isKnown {
		conditions = append(conditions, ready)
	}
	return conditions
}

func (s *States) computeProcessed() (c status.Condition, isKnown bool) {
	const afterHelmMessage = "waiting for the afterHelm hooks"
	failed, waiting := s.listFailures()
	switch {
	case len(failed) > 0:
		return status.False(status.HooksProcessed, failed[0].reason, joinErrors(failed)), true
	case s.progress == initializing:
		return status.Condition{}, false
	case s.progress == awaitingAfterHelm:
		return status.Unknown(status.HooksProcessed, status.ReasonHooksPending, afterHelmMessage), true
	case len(waiting) > 0:
		message := "waiting for a retry with the new settings: " + joinErrors(waiting)
		return status.Unknown(status.HooksProcessed, status.ReasonHooksPending, message), true
	case s.progress == confirming:
		return status.Unknown(status.HooksProcessed, status.ReasonNotAsked, afterHelmMessage), true
	}
	return status.True(status.HooksProcessed), true
}

// listFailures returns the failures of the required bindings. Those of earlier steps come first.
func (s *States) listFailures() (failed, waiting []failure) {
	for _, b := range s.bindings {
		found := b.findFailure()
		if found.Error == "" || !b.isRequired() {
			continue
		}
		if found.awaitsRetry {
			waiting = append(waiting, found)
		} else {
			failed = append(failed, found)
		}
	}
	order := []string{
		status.ReasonSyncHookFailed,
		status.ReasonStartupHookFailed,
		status.ReasonHookFailed,
		status.ReasonFilterFailed,
		status.ReasonEventHookFailed,
	}
	slices.SortStableFunc(failed, func(a, b failure) int {
		return slices.Index(order, a.reason) - slices.Index(order, b.reason)
	})
	return failed, waiting
}

// joinErrors lists each error once. The bindings of one run share its error.
func joinErrors(failures []failure) string {
	var texts []string
	for _, f := range failures {
		if !slices.Contains(texts, f.Error) {
			texts = append(texts, f.Error)
		}
	}
	return strings.Join(texts, "\n")
}

// computeReadiness uses the last answer of each readiness hook, regardless of its binding.
func (s *States) computeReadiness() (c status.Condition, isKnown bool) {
	answers := map[string]outcome{}
	for _, b := range s.bindings {
		if !b.hook.TellsReadiness() || b.ofEvent.Number < answers[b.hook.ID].Number {
			continue
		}
		answer := b.ofEvent
		if b.canFail() {
			answer.Error = ""
		}
		answers[b.hook.ID] = answer
	}
	if len(answers) == 0 || s.progress == initializing {
		return status.Condition{}, false
	}
	return judgeAnswers(answers), true
}

func judgeAnswers(answers map[string]outcome) status.Condition {
	var refusals []string
	isComplete := true
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		answer := answers[id]
		if answer.Number == 0 || answer.awaitsRetry {
			isComplete = false
		} else if answer.Error != "" {
			refusals = append(refusals, answer.Error)
		}
	}
	switch {
	case len(refusals) > 0:
		return status.False(status.IsReady, status.ReasonReadinessProbeFailed, strings.Join(refusals, "\n"))
	case !isComplete:
		return status.Unknown(status.IsReady, status.ReasonNotAsked, "the readiness hooks have not run yet")
	}
	return status.True(status.IsReady)
}
