package overview

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// States of a step.
const (
	Done     = "done"
	Failed   = "failed"
	Underway = "underway"
	Waiting  = "waiting"
)

// step is one step of the pipeline. The condition is true when the step is done.
type step struct {
	name      string
	condition status.Type
	// task is the name of the task in the queue while the step is underway.
	task string
	// next is the advice if the step fails.
	next string
}

// eventHooks is the condition of a step that only appears while such a hook fails.
const eventHooks status.Type = "EventHooks"

// steps lists the steps of the pipeline in their order.
func steps(a advice) []step {
	return []step{
		{"Download", status.ReadyOnFilesystem, "Download", "Check that the registry of the PackageRepository is reachable and has this version: " + a.scan + "."},
		{"Load", status.Loaded, "Load", a.lint},
		{"Scheduling", status.RequirementsMet, "", "Meet the requirement, or choose another version. " + a.quote("scheduler", a.name) + " lists all requirements."},
		{"Configuration", status.Configured, "Configure", a.editSettings},
		{"Hook initialization", status.HooksProcessed, "Enable", a.hookFailed},
		{"Apply", status.ManifestsApplied, "Run", a.applyFailed},
		{"Events and schedules", eventHooks, "", a.hookFailed},
		{"Workloads", status.Scaled, "", "Check the Pods of the listed Deployments and StatefulSets. " + a.quote("logs", a.name, "--workloads") + " shows their logs."},
		{"Readiness", status.IsReady, "", "Fix the cause that the readiness hook reports. " + a.quote("hooks", "runs", a.name) + " lists its runs."},
	}
}

// Explain explains which step an application has reached and why, and what to do next.
func Explain(o *report.Overview, commands shell.Builder) *report.Explanation {
	a := newAdvice(o, commands)
	e := explain(o, a)
	right := adviseOnRight(e.Why)
	awaitsRetry := func(t report.QueuedTask) bool { return t.Error != "" && t.Running == nil && t.Name != "Configure" }
	switch {
	case o.Unattended:
		e.Next = a.startController
	case right != "":
		e.Next = right + a.retry
	case e.Next == nothing && runningHook(o, "") != nil:
		e.Next = "The application is ready, and a hook is running. " + a.follow
	case e.Next == nothing && len(e.Warnings) > 0:
		e.Next = "The application is ready, but has warnings. " + a.quote("status", a.name) + " shows more."
	case !pending(o) && slices.ContainsFunc(o.Queue, awaitsRetry):
		e.Next += a.retry
	}
	if o.IsDev {
		e.Next = adaptAdviceToDev(e.Next, a)
	}
	e.Running = slice.Filter(o.Running, func(text string) bool { return !strings.Contains(e.Why, text) })
	return e
}

// runningHook returns a hook that runs in a queue whose name has a suffix, or nil.
func runningHook(o *report.Overview, suffix string) *report.Activity {
	for _, t := range o.Queue {
		if t.Running != nil && slices.Contains(o.Hooks, t.Running.Hook) && strings.HasSuffix(t.Queue, suffix) {
			return t.Running
		}
	}
	return nil
}

// explain returns the explanation with the advice for its step.
func explain(o *report.Overview, a advice) *report.Explanation {
	e := &report.Explanation{Name: a.name, State: o.State, Steps: []readiness.Step{}, Warnings: o.Warnings}
	if !answered(o) || pending(o) {
		e.Why = o.Message
		e.AwaitsWorkloads = !pending(o) && !o.Unattended
		e.Next = cmp.Or(o.Tip, a.startController)
		isNotFound := func(c report.Condition) bool {
			return c.Reason == status.ReasonPackageNotFound || c.Reason == status.ReasonVersionNotFound
		}
		if slices.ContainsFunc(o.Conditions, isNotFound) {
			e.Next += " " + a.scan + " scans for new versions now."
		}
		if o.State == string(api.StateReady) {
			e.Next = nothing
		}
		return e
	}
	if o.State == string(api.StateDeleting) {
		return removal(o, e, a)
	}
	o = assignHooksToSteps(o)
	stood := step{}
	for _, s := range steps(a) {
		_, known := find(o.Conditions, string(s.condition))
		if (s.condition == status.IsReady || s.condition == eventHooks) && !known {
			continue // these steps are optional
		}
		state := stateOf(o, s, e.Stands != "")
		e.Steps = append(e.Steps, readiness.Step{Name: s.name, State: state})
		if state != Done && e.Stands == "" {
			e.Stands = s.name
			e.Why = why(o, s)
			stood = s
		}
	}
	if o.State == string(api.StateSuspended) && o.Unmet != "" {
		e.Why = o.Unmet
	}
	e.Next = next(o, e, stood, a)
	e.AwaitsWorkloads = awaitsWorkloads(o, stood)
	_, held := find(o.Conditions, string(status.UpdateAllowed))
	_, isRestless := find(o.Conditions, string(status.ValuesSettled))
	if (held && e.Stands == "") || (isRestless && failedOf(e) != Failed) {
		e.Why = o.Message
		e.Next = o.Tip
	}
	return e
}

func awaitsWorkloads(o *report.Overview, s step) bool {
	c, _ := find(o.Conditions, string(s.condition))
	isApplying := s.condition == status.ManifestsApplied &&
		c.Reason != status.ReasonHookFailed &&
		c.Reason != status.ReasonHooksPending &&
		c.Reason != status.ReasonRenderFailed
	return isApplying || s.condition == status.Scaled
}

// removal explains the progress of the removal of an application. Its steps are the tasks in
// the application's queue.
func removal(o *report.Overview, e *report.Explanation, a advice) *report.Explanation {
	tasks := map[string]report.Task{}
	for _, t := range o.Queue {
		if t.Queue == a.name {
			tasks[t.Name] = t.Task
		}
	}
	all := []string{"Disable", "Purge", "Undeploy"}
	if _, without := tasks["Uninstall"]; without {
		all = []string{"Uninstall", "Undeploy"}
	}
	for _, task := range all {
		t, waits := tasks[task]
		state := Done
		switch {
		case !waits && len(tasks) == 0, waits && t.Index > 1:
			state = Waiting
		case waits && t.Error != "":
			state = Failed
		case waits:
			state = Underway
		}
		if waits && t.Index == 1 {
			e.Stands = task
			e.Why = t.Error
		}
		e.Steps = append(e.Steps, readiness.Step{Name: task, State: state})
	}
	e.Next = "Wait: the application is being removed. " + a.follow
	applied, _ := find(o.Conditions, string(status.ManifestsApplied))
	t := tasks[e.Stands]
	switch {
	case e.Stands != "" && applied.Reason == status.ReasonUninstalling:
		e.Why = applied.Message
		e.Next = `Wait. If a finalizer holds an object and its controller no longer exists, remove the finalizer with kubectl edit.`
	case t.Error != "":
		e.Next = fmt.Sprintf("Fix the cause of the error. The next retry is in %s.", t.NextRetry)
	}
	return e
}

// answered reports whether the overview has data from the controller. Without it, the conditions of
// the Application don't show the steps.
func answered(o *report.Overview) bool {
	_, early := find(o.Conditions, string(status.RequirementsMet)) // both kinds of conditions have one named Scaled
	_, far := find(o.Conditions, string(status.ReadyOnFilesystem))
	return early || far || len(o.Queue) > 0
}

// pending reports whether the application waits for its package, version or repository. The steps
// then still describe the previous spec.
func pending(o *report.Overview) bool {
	c, _ := find(o.Conditions, string(status.Pending))
	return isTrue(c) && o.State != string(api.StateDeleting)
}

// stateOf returns the state of a step. behind means that an earlier step isn't done yet.
func stateOf(o *report.Overview, s step, behind bool) string {
	c, known := find(o.Conditions, string(s.condition))
	hasFailedCondition := known &&
		c.Status == "False" &&
		c.Reason != status.ReasonApplyingManifests &&
		c.Reason != status.ReasonUninstalling
	switch {
	case behind:
		return Waiting
	case known && isTrue(c):
		return Done
	case head(o, s).Error != "" || hasFailedCondition:
		return Failed
	case head(o, s).Name != "" || known:
		return Underway
	}
	return Waiting
}

// head returns the first task in the application's own queue if it belongs to the step.
func head(o *report.Overview, s step) report.Task {
	own := api.InstanceName(o.Namespace, o.Name)
	for _, t := range o.Queue {
		if t.Queue == own && t.Index == 1 && t.Name == s.task {
			return t.Task
		}
	}
	return report.Task{}
}

func why(o *report.Overview, s step) string {
	if s.condition == status.RequirementsMet && o.Unmet != "" {
		return o.Unmet
	}
	if c, _ := find(o.Conditions, string(s.condition)); c.Reason == status.ReasonUninstalling {
		return c.Message
	}
	hook := findBlockingHook(o, s)
	if hook != nil {
		return hook.String()
	}
	if s.condition == status.ManifestsApplied {
		names := unfinished(o.Operations)
		if len(names) > 0 && head(o, s).Error == "" {
			names = names[:min(5, len(names))]
			return "waiting for " + addNamespace(o, names...) + unreadyWorkloads(o) + lastEvents(o, names) + warning(o)
		}
	}
	c, _ := find(o.Conditions, string(s.condition))
	if c.Reason == status.ReasonApplyingManifests {
		c.Reason = "the objects are being applied"
	}
	text := cmp.Or(head(o, s).Error, c.Message, c.Reason, "the step hasn't reported a result yet")
	if s.condition == status.Scaled {
		text += warning(o)
	}
	return text
}

// addNamespace joins objects that an overview names as "KIND NAME" or "KIND/NAME".
func addNamespace(o *report.Overview, objects ...string) string {
	return objectName.ReplaceAllString(strings.Join(objects, ", "), "$1 "+o.Namespace+"/")
}

var objectName = regexp.MustCompile(`\b([A-Z]\w*)[ /]`)

// unreadyWorkloads returns a line about workloads that aren't ready while an apply waits for them.
func unreadyWorkloads(o *report.Overview) string {
	c, _ := find(o.Conditions, string(status.Scaled))
	if c.Status != "False" || c.Message == "" {
		return ""
	}
	return "\n  " + c.Message
}

// warning returns a line with the newest warning among the events. That is often the reason why
// a Pod doesn't start. The line has the time, because the warning may be from an earlier
// attempt.
func warning(o *report.Overview) string {
	for _, e := range slices.Backward(o.Events) {
		if e.Type == "Warning" {
			return fmt.Sprintf("\n  last warning (%s): %s: %s: %s",
				e.Last, addNamespace(o, e.Object), e.Reason, e.Message)
		}
	}
	return ""
}

// lastEvents returns a line with the newest event of each object. objects are "KIND NAME".
func lastEvents(o *report.Overview, objects []string) string {
	var text strings.Builder
	for _, object := range objects {
		for _, e := range slices.Backward(o.Events) {
			if e.Object == strings.Replace(object, " ", "/", 1) {
				fmt.Fprintf(&text, "\n  last event (%s): %s: %s: %s",
					e.Last, addNamespace(o, e.Object), e.Reason, e.Message)
				break
			}
		}
	}
	return text.String()
}

// next returns the advice. Maintenance matters only if all steps are done.
func next(o *report.Overview, e *report.Explanation, s step, a advice) string {
	switch {
	case e.Stands == "" && o.Maintenance != "":
		return "The application is in maintenance: nothing is applied until spec.maintenance is removed. " +
			a.quote("diff", a.name) + " shows the pending changes."
	case e.Stands == "":
		return nothing
	case failedOf(e) == Underway && s.condition == status.ManifestsApplied && awaitsWarnedObjects(o, s):
		return "Fix the cause of the last warning if it persists. " + a.quote("logs", a.name, "--workloads") + " shows the logs of the Pods."
	case failedOf(e) == Underway:
		return "Wait. " + a.follow
	}
	text := s.next
	switch c, _ := find(o.Conditions, string(s.condition)); c.Reason {
	case status.ReasonHookFailed:
		text = a.hookFailed
	case status.ReasonFilterFailed:
		text = status.FilterTip
	case status.ReasonRenderFailed:
		text = a.renderFailed
	case status.ReasonInterpreterNotFound:
		text = status.InterpreterTip
	}
	c, _ := find(o.Conditions, string(s.condition))
	if c.Reason == status.ReasonDependencyNotEnabled {
		text += " Declare an installed module with " + a.quote("module", "enable", "MODULE", "--version", "VERSION") + "."
	}
	return text
}

// awaitsWarnedObjects reports whether the step waits for objects while there is a warning among the events.
func awaitsWarnedObjects(o *report.Overview, s step) bool {
	c, _ := find(o.Conditions, string(s.condition))
	return c.Reason != status.ReasonUninstalling &&
		findBlockingHook(o, s) == nil &&
		len(unfinished(o.Operations)) > 0 &&
		warning(o) != ""
}

// findBlockingHook returns the running hook that the task of a step waits for, or nil.
func findBlockingHook(o *report.Overview, s step) *report.Activity {
	t := head(o, s)
	if t.Name == "" || t.Error != "" {
		return nil
	}
	return cmp.Or(runningHook(o, api.InstanceName(o.Namespace, o.Name)), runningHook(o, "/sync"))
}

// failedOf returns the state of the first step that isn't done.
func failedOf(e *report.Explanation) string {
	for _, s := range e.Steps {
		if s.Name == e.Stands {
			return s.State
		}
	}
	return Done
}
