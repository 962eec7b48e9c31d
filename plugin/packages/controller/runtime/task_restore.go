package runtime

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
)

// restoreQueue is the sub-queue of Restore, because a failing task blocks the main queue.
const restoreQueue = "/release/restore"

// startRestore restores the missing objects of the installed version while no run can do that. The
// caller holds Runtime.mu.
func (r *Runtime) startRestore(a *app) {
	if a.appliedVersion == "" && a.desired.AppliedVersion == "" {
		return
	}
	r.queues.Retry(a.name + restoreQueue)
	r.queues.Add(a.name+restoreQueue, queue.Task{Name: "Restore", Key: "Restore", Do: func(ctx context.Context, _ any) error {
		return r.withoutSecrets(a, a.lockRelease(ctx, func() error { return r.restoreObjects(ctx, a) }))
	}})
}

func (r *Runtime) restoreObjects(ctx context.Context, a *app) error {
	v := r.view(a)
	switch {
	case v.state == lifecycle.Settled, v.state == lifecycle.Suspended, v.state == lifecycle.Removing:
		return nil // the release has changed while the task waited
	case v.desired.Maintenance:
		r.Drift.Forget(a.name)
		return nil
	}
	restored, err := r.Releases.Restore(ctx, a.namespace, a.instance)
	if err == nil || len(restored.Expected) > 0 {
		r.Drift.Expect(a.name, restored.Expected)
	}
	for _, ref := range restored.Created {
		r.Log.Info("object of the installed version restored", "application", a.name, "object", ref.String())
	}
	return err
}
