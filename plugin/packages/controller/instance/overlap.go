package instance

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
)

// Reservation is the right to run the bindings of a call. Runs of one hook overlap if they have different bindings.
type Reservation struct {
	instance *Instance
	call     hook.Pending
	ended    chan struct{}
	// newerPatch and newerOperations are the output of the hook's runs that started later and have
	// already ended. Instance.effects protects them.
	newerPatch      output.ValuesPatch
	newerOperations []output.Operation
}

// Reserve waits until no binding of a call is running. The caller must release the result.
func (i *Instance) Reserve(ctx context.Context, call hook.Pending) (*Reservation, error) {
	run := &Reservation{instance: i, call: call, ended: make(chan struct{})}
	for {
		blocker := i.tryReserve(run)
		if blocker == nil {
			return run, nil
		}
		select {
		case <-blocker.ended:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func (i *Instance) tryReserve(run *Reservation) (blocker *Reservation) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, other := range i.active {
		if other.call.SharesBinding(run.call) {
			return other
		}
	}
	i.active = append(i.active, run)
	return nil
}

// Release lets other runs use the bindings.
func (r *Reservation) Release() {
	i := r.instance
	i.mu.Lock()
	defer i.mu.Unlock()
	at := slices.Index(i.active, r)
	i.active = slices.Delete(i.active, at, at+1)
	close(r.ended)
}

// notifyOlderRuns passes the output of a run to the hook's runs that started earlier. They have read
// older snapshots, and must not overwrite it. The caller holds Instance.effects.
func (i *Instance) notifyOlderRuns(run *Reservation, result hook.Result) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, older := range i.active[:slices.Index(i.active, run)] {
		if older.call.Hook == run.call.Hook {
			older.newerPatch = output.Join(older.newerPatch, result.Patch)
			older.newerOperations = append(older.newerOperations, result.Operations...)
		}
	}
}
