package runtime

import (
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

var errNotLoaded = errors.New("the package is not loaded")

// enable starts the watches of the hooks and passes them the existing objects. After a
// load, it runs the onStartup hooks once. From then on, events and schedules trigger the
// hooks.
func (r *Runtime) enable(a *app) task {
	return task{name: "Enable", of: status.HooksProcessed, reason: status.ReasonHookInitializationFailed, do: func(ctx context.Context) error {
		v := r.view(a)
		if v.loaded == nil || !v.loaded.IsConfigured() {
			return errNotLoaded
		}
		r.set(func() { a.taken = nothingTaken })
		monitor, err := r.watch(ctx, a, v)
		if err != nil {
			return err
		}
		r.updateHooks(a, func() { a.hooks.SetTaskFailure(nil) })
		if err := r.synchronize(ctx, a, v); err != nil {
			return withoutCondition(err)
		}
		if v.loaded.NeedsStartup() {
			if err := r.runStage(ctx, a, binding.OnStartup); err != nil {
				return withoutCondition(err)
			}
			v.loaded.MarkStarted()
		}
		monitor.Arm()
		r.set(func() {
			a.armed = a.monitor == monitor
			a.stopped = ""
		})
		return nil
	}}
}

// watch starts the watches of the hooks and waits for their first results.
func (r *Runtime) watch(ctx context.Context, a *app, v view) (Monitor, error) {
	monitor := v.monitor
	if monitor == nil {
		monitor = r.Hooks.Monitor(v.loaded.Hooks(), r.triggerFunc(a, v.loaded), func(h *hook.Hook, name string, err error) {
			r.reportFilter(a, h, name, err)
		})
		r.set(func() { a.monitor = monitor })
	}
	return monitor, monitor.Start(ctx)
}
