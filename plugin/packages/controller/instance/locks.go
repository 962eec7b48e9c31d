package instance

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// lock waits until the caller may change settings or values.
func (i *Instance) lock(ctx context.Context) (unlock func(), err error) {
	return acquire(ctx, i.effects)
}

// LockHook waits until no other caller holds the lock of a hook. If two runs of a hook overlap, the one
// with the older snapshots may end last, and its values would stay.
func (i *Instance) LockHook(ctx context.Context, h *hook.Hook) (unlock func(), err error) {
	i.mu.Lock()
	if i.hookLocks[h] == nil {
		i.hookLocks[h] = make(chan struct{}, 1)
	}
	lock := i.hookLocks[h]
	i.mu.Unlock()
	return acquire(ctx, lock)
}

func acquire(ctx context.Context, lock chan struct{}) (unlock func(), err error) {
	select {
	case lock <- struct{}{}:
		return func() { <-lock }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
