package runtime

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// updateHooks changes the states of an application's hooks under the lock, and publishes the result.
func (r *Runtime) updateHooks(a *app, change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
	r.publishHooks(a)
}

// publishHooks is the only writer of the conditions about hooks. The caller holds Runtime.mu.
func (r *Runtime) publishHooks(a *app) {
	if r.apps[a.name] != a {
		return // the application was removed
	}
	conditions := a.hooks.Conditions()
	message := a.brake.Message()
	if message != "" && !a.hooks.IsStopped() {
		conditions = append(conditions, status.False(status.ValuesSettled, status.ReasonValuesNotSettled, message))
	}
	r.Store.Replace(a.name, []status.Type{status.HooksProcessed, status.IsReady, status.ValuesSettled}, conditions)
}

// retireHooks keeps the hooks of a package that is being replaced or uninstalled out of the status. The
// caller holds Runtime.mu.
func (r *Runtime) retireHooks(a *app) {
	a.hooks.Stop()
	r.publishHooks(a)
}

// reportFilter stores the new error of a binding's filter. If it is nil, the tasks that have failed
// without the snapshot run again at once.
func (r *Runtime) reportFilter(a *app, h *hook.Hook, name string, err error) {
	text := ""
	if err != nil {
		text = r.scrub(a, err.Error())
		r.Log.Error("a hook has no snapshot", "application", a.name, "error", text)
	}
	r.updateHooks(a, func() {
		a.hooks.SetFilterError(h, name, text)
		if err != nil {
			return
		}
		r.retryHookQueues(a)
		if a.hooks.HasFailedStage(h) {
			r.queues.Retry(a.name)
		}
	})
}

// retryWithNewSettings runs failed hooks now if the settings have changed. The caller holds Runtime.mu.
func (r *Runtime) retryWithNewSettings(a *app) {
	if a.hooks.IsConfiguring() {
		r.retryHookQueues(a)
	}
}

func (r *Runtime) retryHookQueues(a *app) {
	for name := range r.queues.Dump(a.name).Queues {
		if name != a.name {
			r.queues.Retry(name)
		}
	}
}
