package lifecycle

import (
	"context"
	"sync"
)

// Cause is the reason why an operation was canceled.
type Cause string

// The causes of a cancellation.
const (
	UpdateStarted            Cause = "update started"
	UpdateSuperseded         Cause = "update superseded"
	ReconciliationSuperseded Cause = "reconciliation superseded"
	RemovalStarted           Cause = "removal started"
	SuspensionStarted        Cause = "suspension started"
	HooksStopped             Cause = "hooks stopped"
	Stopped                  Cause = "controller stopped"
	Done                     Cause = "application removed"
)

// CanceledError is the cause of a canceled operation's context.
type CanceledError struct{ Cause Cause }

// Error returns the cause as text.
func (e *CanceledError) Error() string { return string(e.Cause) }

// Is matches context.Canceled.
func (e *CanceledError) Is(targetErr error) bool { return targetErr == context.Canceled }

// operation is a running operation.
type operation struct {
	ctx    context.Context //nolint:containedctx // the context represents the operation
	cancel context.CancelCauseFunc
}

func newOperation(parent context.Context) *operation {
	ctx, cancel := context.WithCancelCause(parent)
	return &operation{ctx, cancel}
}

func (o *operation) end(cause Cause) {
	if o != nil {
		o.cancel(&CanceledError{cause})
	}
}

// Operations tracks the operations of one application. It is safe for concurrent use. The
// zero value is ready to use.
type Operations struct {
	mu                     sync.Mutex
	update, reconciliation *operation
	removal                *operation
}

// Update starts an update. It returns false if the application is being removed.
func (o *Operations) Update(parent context.Context) (context.Context, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.removal != nil {
		return nil, false
	}
	o.update.end(UpdateSuperseded)
	o.reconciliation.end(UpdateStarted)
	o.update = newOperation(parent)
	o.reconciliation = nil
	return o.update.ctx, true
}

// Reconcile starts a reconciliation. A later update cancels it too. It returns false if the
// application is being removed.
func (o *Operations) Reconcile(parent context.Context) (context.Context, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.removal != nil {
		return nil, false
	}
	o.reconciliation.end(ReconciliationSuperseded)
	o.reconciliation = newOperation(parent)
	return o.reconciliation.ctx, true
}

// Suspend starts a suspension, which replaces a running reconciliation. It returns false if
// the application is being removed.
func (o *Operations) Suspend(parent context.Context) (context.Context, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.removal != nil {
		return nil, false
	}
	o.reconciliation.end(SuspensionStarted)
	o.reconciliation = newOperation(parent)
	return o.reconciliation.ctx, true
}

// Remove starts the removal. If the removal is already running, it returns false and the
// context of that removal.
func (o *Operations) Remove(parent context.Context) (context.Context, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.removal != nil {
		return o.removal.ctx, false
	}
	o.update.end(RemovalStarted)
	o.reconciliation.end(RemovalStarted)
	o.removal = newOperation(parent)
	return o.removal.ctx, true
}

// IsRemoving reports whether the removal has started.
func (o *Operations) IsRemoving() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.removal != nil
}

// End cancels all operations.
func (o *Operations) End(cause Cause) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.update.end(cause)
	o.reconciliation.end(cause)
	o.removal.end(cause)
}
