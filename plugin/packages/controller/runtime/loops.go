package runtime

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/loop"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// recordWrites returns a context whose writes continue a chain, and are passed to observe. Call end after the last write.
func (r *Runtime) recordWrites(
	ctx context.Context, a *app, chain loop.Chain, observe func(cluster.Write),
) (_ context.Context, end func()) {
	batch := &loop.Batch{Chain: chain, Began: r.Clock.Now()}
	ctx = cluster.ObserveWrites(ctx, func(write cluster.Write) {
		r.set(func() {
			if a.loaded != nil && a.loaded.Hooks().HasWatches() {
				a.brake.Ledger.Add(batch, write)
			}
		})
		observe(write)
	})
	return ctx, func() {
		r.set(func() { a.brake.Ledger.End(batch, r.Clock.Now()) })
	}
}

// traceRun returns the chain of a run. A change may arrive before the answer to its write, so ask as
// late as possible.
func (r *Runtime) traceRun(a *app, run hookRun) loop.Chain {
	if run.chain != nil {
		return *run.chain
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return a.brake.Ledger.Trace(run.Triggers)
}

// reportNewValues starts a reconciliation for the values that a run has changed. In a loop, that
// reconciliation waits for a pause.
func (r *Runtime) reportNewValues(a *app, run hookRun) {
	chain := r.traceRun(a, run)
	r.updateHooks(a, func() {
		if a.brake.AdmitValues(run.Hook, chain) {
			r.handle(a, lifecycle.NewValues, string(lifecycle.HookValuesChanged))
		}
		r.scheduleBrakeTick(a)
	})
}

// admitRun returns the triggers that a lane may handle now. In a loop, they wait for a pause.
func (r *Runtime) admitRun(a *app, lane loop.Lane, triggers []hook.Trigger) (admitted []hook.Trigger) {
	r.updateHooks(a, func() {
		admitted = a.brake.AdmitRun(lane, triggers)
		r.scheduleBrakeTick(a)
	})
	return admitted
}

// scheduleBrakeTick keeps one timer running while the application has a loop. The caller holds Runtime.mu.
func (r *Runtime) scheduleBrakeTick(a *app) {
	if a.hasBrakeTimer || a.brake.Message() == "" {
		return
	}
	a.hasBrakeTimer = true
	r.callAfter(r.ctx, r.Retry.First, func() {
		a.hasBrakeTimer = false
		state := a.machine.State()
		isBusy := state == lifecycle.Preparing || state == lifecycle.Applying || a.hooks.IsReacting()
		r.resumeHeldWork(a, a.brake.Tick(isBusy))
		r.publishHooks(a)
		r.scheduleBrakeTick(a)
	})
}

// resumeHeldWork continues the work that has waited for a pause. The caller holds Runtime.mu.
func (r *Runtime) resumeHeldWork(a *app, released loop.Released) {
	if a.monitor == nil {
		return // the hooks have been stopped
	}
	if released.HasValues {
		r.handle(a, lifecycle.NewValues, string(lifecycle.HookValuesChanged))
	}
	for _, lane := range released.Lanes {
		r.queueEvent(a, lane.Queue, hookRun{Pending: hook.Pending{Hook: lane.Hook}, loaded: a.loaded})
	}
}
