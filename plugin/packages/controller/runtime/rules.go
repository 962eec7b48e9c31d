package runtime

import (
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
)

// handle looks up an event in the rules of package lifecycle, and performs the actions. Nothing
// else starts or cancels an operation. The caller holds Runtime.mu.
func (r *Runtime) handle(a *app, event lifecycle.Event, reason string) {
	steps, restartsTimer := a.machine.Handle(lifecycle.Occurrence{Event: event, Reason: reason})
	if restartsTimer {
		r.restartTimer(a)
	}
	for _, s := range steps {
		r.performStep(a, s)
	}
}

func (r *Runtime) performStep(a *app, s lifecycle.Step) {
	switch s.Action {
	case lifecycle.Load:
		r.startUpdate(a, s.Reason)
	case lifecycle.Run:
		r.reconcile(a, s.Reason)
	case lifecycle.Restore:
		r.startRestore(a)
	case lifecycle.Complete:
		r.queues.Remove(a.name+restoreQueue, nil)
		r.dispatch(r.scheduler.Complete(a.name))
	case lifecycle.Suspend:
		r.suspend(a)
	case lifecycle.Remove:
		r.remove(a)
	}
}

// ifCurrent calls do under the lock, unless an operation has been canceled. Cancellations happen
// under the same lock, so the events of a replaced operation never reach the rules.
func (r *Runtime) ifCurrent(operation context.Context, do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if operation.Err() == nil {
		do()
	}
}

// report handles an event of an operation.
func (r *Runtime) report(operation context.Context, a *app, event lifecycle.Event) {
	r.ifCurrent(operation, func() { r.handle(a, event, "") })
}

// restartTimer replaces the timer of an application by that of its current state.
func (r *Runtime) restartTimer(a *app) {
	a.stopTimer()
	timeout := a.machine.Timeout(r.Retry.First)
	if timeout == 0 {
		return
	}
	ctx, stop := context.WithCancel(r.ctx)
	a.stopTimer = stop
	r.callAfter(ctx, timeout, func() { r.handle(a, lifecycle.TimerExpired, "") })
}

// callAfter calls do under the lock after a delay, unless ctx ends first.
func (r *Runtime) callAfter(ctx context.Context, delay time.Duration, do func()) {
	timer := r.Clock.NewTimer(delay)
	go func() {
		defer timer.Stop()
		select {
		case <-timer.C():
			r.ifCurrent(ctx, do)
		case <-ctx.Done():
		}
	}()
}
