package overview

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// assignHooksToSteps moves the condition HooksProcessed to the step that runs the failed or awaited
// hook. Hooks before and after an apply belong to the step Apply.
func assignHooksToSteps(o *report.Overview) *report.Overview {
	hooks, _ := find(o.Conditions, string(status.HooksProcessed))
	applied, _ := find(o.Conditions, string(status.ManifestsApplied))
	run := head(o, step{task: "Run"})
	isAwaited := hooks.Reason == status.ReasonHooksPending || hooks.Reason == status.ReasonNotAsked
	switch {
	case run.Running != nil && run.Running.Hook != "" && run.Error == "":
		return moveHooks(o, status.ManifestsApplied, report.Condition{Status: "Unknown"})
	case hooks.Reason == status.ReasonHookFailed, isAwaited && isTrue(applied):
		return moveHooks(o, status.ManifestsApplied, hooks)
	case isAwaited:
		return moveHooks(o, status.ManifestsApplied, applied)
	case hooks.Reason == status.ReasonEventHookFailed, hooks.Reason == status.ReasonFilterFailed:
		return moveHooks(o, eventHooks, hooks)
	}
	return o
}

// moveHooks returns a copy of an overview in which the hooks are initialized, and a step has a condition.
func moveHooks(o *report.Overview, to status.Type, condition report.Condition) *report.Overview {
	moved := *o
	condition.Type = string(to)
	moved.Conditions = []report.Condition{{Type: string(status.HooksProcessed), Status: "True"}, condition}
	for _, c := range o.Conditions {
		if c.Type != string(status.HooksProcessed) && c.Type != string(to) {
			moved.Conditions = append(moved.Conditions, c)
		}
	}
	return &moved
}
