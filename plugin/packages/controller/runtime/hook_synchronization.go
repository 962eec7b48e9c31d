package runtime

import (
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
)

// synchronize passes the existing objects to the hooks, in their own queues. It waits for the hooks
// that the package has to wait for. The other runs last as long as the reconciliation.
func (r *Runtime) synchronize(ctx context.Context, a *app, v view) error {
	all := v.loaded.Synchronizations()
	ended := make(chan error, len(all))
	waiting := 0
	for _, s := range all {
		name := a.name + "/" + s.Queue
		t := r.newSynchronizationTask(a, v, s)
		t.Context = queue.Operation(ctx)
		if s.Wait {
			name += "/sync"
			waiting++
			t.Done = func(err error) { ended <- err }
			// Enable keeps waiting, so its own task doesn't fail.
			t.Failed = func(error, time.Time) { r.report(t.Context, a, lifecycle.TaskFailed) }
		}
		if !r.queues.Add(name, t) {
			return &lifecycle.CanceledError{Cause: lifecycle.Stopped}
		}
	}
	for range waiting {
		select {
		case err := <-ended:
			if err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

func (r *Runtime) newSynchronizationTask(a *app, v view, s instance.Synchronization) queue.Task {
	run := hookRun{Pending: s.Pending, loaded: v.loaded, chain: &v.chain}
	if !s.Wait {
		run.chain = new(v.chain.Extend())
	}
	return queue.Task{
		Name: s.Hook.ID + ":Sync",
		Do: func(ctx context.Context, _ any) error {
			ran, err := r.runHook(ctx, a, run)
			if ran.Changed && !s.Wait { // the apply may have ended
				r.reportNewValues(a, run)
			}
			return err
		},
	}
}
