package runtime

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// dispatch handles events of the scheduler. The caller holds Runtime.mu.
func (r *Runtime) dispatch(events []schedule.Event) {
	for _, e := range events {
		a, ok := r.apps[e.Name]
		if !ok {
			continue
		}
		switch e.Kind {
		case schedule.Decided:
			r.reportDecision(a, e.Decision)
			if !e.Decision.Enabled() && e.Decision.Unchecked {
				r.handle(a, lifecycle.VersionWaits, "")
			}
		case schedule.Run:
			r.handle(a, lifecycle.RequirementsMet, e.Reason)
		case schedule.TakeAway:
			r.handle(a, lifecycle.RequirementsUnmet, "")
		}
	}
}

// reportDecision reports whether the requirements are met.
func (r *Runtime) reportDecision(a *app, d schedule.Decision) {
	c := status.False(status.RequirementsMet, d.Reason, d.Message)
	switch {
	case d.Enabled():
		c.Status = metav1.ConditionTrue
	case d.Unchecked && a.desired.Installed: // the new version waits, which is no suspension
		c.Status = metav1.ConditionUnknown
	}
	if d.Message != "" {
		r.Log.Info("requirements are not met", "application", a.name, "reason", d.Reason, "message", d.Message)
	}
	r.Store.Set(a.name, c)
}

// runConditions lists the conditions that the tasks of a run report. Those about hooks are computed.
func runConditions() []status.Type {
	return []status.Type{status.Configured, status.ManifestsApplied}
}

// forgetOldResults keeps the results for an earlier spec out of the status of the new one. Clients would
// take them for the outcome of their change.
func (r *Runtime) forgetOldResults(a *app, why lifecycle.Trigger) {
	if why != lifecycle.SettingsChanged && why != lifecycle.VersionChanged {
		return
	}
	known, _ := r.Store.Get(a.name)
	r.Store.Forget(a.name, slices.DeleteFunc(runConditions(), func(t status.Type) bool { return !known.Failed(t) })...)
	if why == lifecycle.SettingsChanged && a.machine.State() == lifecycle.Preparing {
		r.Store.Set(a.name, status.TrueBecause(status.Configured, status.ReasonSettingsChanged, ""))
		a.hooks.ChangeSettings()
		r.resumeHeldWork(a, a.brake.Reset())
		r.publishHooks(a)
	}
}

// startUpdate starts an update to another bundle. The hooks of the previous package are
// stopped. Its objects stay.
func (r *Runtime) startUpdate(a *app, reason string) {
	ctx, ok := a.operations.Update(r.ctx)
	if !ok {
		return
	}
	r.Log.Info("update", "application", a.name, "version", a.desired.Version, "because", []string{reason})
	r.dispatch(r.scheduler.Remove(a.name))
	r.Store.SetVersion(a.name, a.desired.Version)
	r.retireHooks(a)
	r.Store.Forget(a.name, status.Configured, status.ReadyOnFilesystem, status.Loaded)
	if !r.hasApplyError(a) {
		r.Store.Forget(a.name, status.ManifestsApplied)
	}
	if a.loaded != nil {
		r.add(ctx, a, r.disable(a, nil))
	}
	r.add(ctx, a, r.download(a))
	t := r.load(a, true)
	t.done = func() { r.ifCurrent(ctx, func() { r.schedule(a) }) }
	r.add(ctx, a, t)
}

// ReportMissing reports missing objects of an application, so that they are restored.
func (r *Runtime) ReportMissing(name string, refs []object.Ref) {
	names := make([]string, len(refs))
	for i, ref := range refs {
		names[i] = ref.String()
	}
	r.Log.Info("objects are missing", "application", name, "objects", names)
	r.mu.Lock()
	defer r.mu.Unlock()
	if a, ok := r.apps[name]; ok {
		r.handle(a, lifecycle.ObjectsMissing, string(lifecycle.DriftDetected))
	}
}

// reconcile configures and applies the loaded package.
func (r *Runtime) reconcile(a *app, reason string) {
	ctx, ok := a.operations.Reconcile(r.ctx)
	if !ok {
		return
	}
	r.Log.Info("reconciliation", "application", a.name, "because", reason)
	r.scheduler.Again(a.name, reason)
	a.hooks.BeginReconciliation()
	a.brake.BeginReconciliation(reason == string(lifecycle.HookValuesChanged))
	r.publishHooks(a)
	if a.stale {
		r.add(ctx, a, r.load(a, false))
	}
	r.add(ctx, a, r.configure(a))
	r.add(ctx, a, r.enable(a))
	t := r.run(a)
	t.begin = func() { r.report(ctx, a, lifecycle.ApplyStarted) }
	t.done = func() { r.ifCurrent(ctx, func() { r.finishReconciliation(a) }) }
	r.add(ctx, a, t)
}

// finishReconciliation handles the success of the task Run. The caller holds Runtime.mu.
func (r *Runtime) finishReconciliation(a *app) {
	r.retryWithNewSettings(a)
	a.hooks.EndReconciliation()
	r.publishHooks(a)
	r.askReady(a)
	r.handle(a, lifecycle.RunSucceeded, "")
}

// suspend uninstalls an application whose requirements are no longer met.
func (r *Runtime) suspend(a *app) {
	ctx, ok := a.operations.Suspend(r.ctx)
	if !ok {
		return
	}
	r.retireHooks(a)
	r.Store.Forget(a.name, runConditions()...)
	t := r.disable(a, r.suspendRelease)
	t.done = func() { r.set(func() { a.stale = true }) }
	r.add(ctx, a, t)
}

// remove starts to uninstall a deleted application. If this process hasn't loaded the package yet,
// it tries that first.
func (r *Runtime) remove(a *app) {
	ctx, _ := a.operations.Remove(r.ctx)
	r.Log.Info("removal", "application", a.name)
	r.retireHooks(a)
	r.Store.Forget(a.name, append(runConditions(), status.Pending, status.RequirementsMet, status.ReadyOnFilesystem, status.Loaded)...)
	r.dispatch(r.scheduler.Remove(a.name))
	if !a.isSubmitted && a.desired.Package != "" {
		r.enqueueOnce(ctx, a, r.download(a))
		r.enqueueOnce(ctx, a, r.load(a, false))
	}
	r.add(ctx, a, task{
		name: "Remove",
		do:   func(context.Context) error { return nil },
		done: func() { r.teardown(ctx, a) },
	})
}

// teardown uninstalls an application. Its hooks run and its orphans are deleted only if the
// package is loaded. If its data must stay, it is removed as for a suspension.
func (r *Runtime) teardown(ctx context.Context, a *app) {
	v := r.view(a)
	removeObjects := r.deleteRelease
	if v.desired.KeepsData {
		removeObjects = r.suspendRelease
	}
	switch {
	case v.loaded == nil:
		r.add(ctx, a, r.uninstall(a, removeObjects))
	case v.desired.KeepsData:
		r.add(ctx, a, r.disable(a, removeObjects))
	default:
		r.add(ctx, a, r.disable(a, removeObjects))
		r.add(ctx, a, r.purgeOrphans(a))
	}
	t := r.undeploy(a)
	t.done = func() { r.finishRemoval(a) }
	r.add(ctx, a, t)
}

// finishRemoval ends the removal.
func (r *Runtime) finishRemoval(a *app) {
	r.mu.Lock()
	if r.apps[a.name] == a {
		delete(r.apps, a.name)
		r.removed[a.name] = true
	}
	r.mu.Unlock()
	r.recorded.Forget(a.name)
	a.operations.End(lifecycle.Done)
	r.queues.Remove(a.name, &lifecycle.CanceledError{Cause: lifecycle.Done})
	r.Log.Info("application deleted", "application", a.name)
	if r.Changed != nil {
		r.Changed(a.name)
	}
}

// manages reports whether this controller manages applications in a namespace.
func (r *Runtime) manages(namespace string) bool {
	return len(r.Namespaces) == 0 || slices.Contains(r.Namespaces, namespace)
}
