package queue

import (
	"context"
	"errors"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Task is one unit of work.
type Task struct {
	// Name appears in dumps, for example "Load" or "hooks/a.sh:Run".
	Name string
	// Key, if set, keeps a task from being added while another one with the same key waits.
	// A running task doesn't count, because it may have missed the latest change.
	Key string
	// Context belongs to the operation of the task. The task is dropped when it ends. If
	// nil, the task ends only with its queue.
	Context context.Context //nolint:containedctx // an operation outlives the call that adds a task
	// Do runs the task. payload is Payload, or the result of Merge.
	Do func(ctx context.Context, payload any) error
	// Failed is called after each failure with the time of the next attempt. It may be nil.
	Failed func(err error, next time.Time)
	// IsHookError reports whether an error of Do is the failure of a hook, for dumps. It may be nil.
	IsHookError func(err error) bool
	// Done is called once at the end, with nil or the reason why the task was dropped. It
	// may be nil.
	Done func(err error)
	// Payload is passed to Do.
	Payload any
	// Merge is called before the task runs, to merge waiting tasks into it. waiting holds
	// their payloads in order, with nil for tasks that can't be merged. Merge returns the
	// merged payload and the indices of the merged tasks. If nil, the task runs alone.
	Merge func(payload any, waiting []any) (merged any, taken []int)
	// Delay returns how long the task must still wait. If nil, it can start at once.
	Delay func(payload any) time.Duration
}

// Retry sets the delays between attempts.
type Retry struct{ First, Max time.Duration }

// DefaultRetry starts with 15 s and doubles the delay after each failure, up to 2 h.
func DefaultRetry() Retry { return Retry{First: 15 * time.Second, Max: 2 * time.Hour} }

// After returns the delay after a number of failures. The number is at least 1.
func (r Retry) After(failures int) time.Duration {
	delay := r.First
	for range failures - 1 {
		if delay >= r.Max {
			break
		}
		delay *= 2
	}
	return min(delay, r.Max)
}

// PanicError is the error of a task that panicked. The panic value may contain secrets, so
// Text holds only its type or the message of a Go runtime error.
type PanicError struct {
	Text string
	// Stack is the stack trace, for the log.
	Stack []byte
}

// Error returns a single line.
func (e *PanicError) Error() string { return "panic: " + e.Text }

// ErrDropped is the reason for tasks of a removed queue.
var ErrDropped = errors.New("the queue was removed")

// entry is a task in a queue.
type entry struct {
	Task
	enqueued time.Time
	failures int
	err      error
	next     time.Time // time of the next attempt; zero means at once
	// merged are the tasks with a Done function that run as part of this one. Other merged tasks aren't
	// kept, because their payloads would pile up while this task fails.
	merged []*entry
	// activity is set while the task runs.
	activity atomic.Pointer[report.Activity]
}

// endReason returns the reason why the task's operation has ended, or nil.
func (e *entry) endReason() error {
	if e.Context == nil || e.Context.Err() == nil {
		return nil
	}
	return context.Cause(e.Context)
}

// finish calls Done of the task and of the tasks merged into it.
func (e *entry) finish(err error) {
	for _, one := range append([]*entry{e}, e.merged...) {
		if one.Done != nil {
			one.Done(err)
		}
	}
}

// run runs the task once. Its context ends with the queue or the operation, whichever ends
// first.
func (e *entry) run(queue context.Context, free slots, payload any) (err error) {
	ctx, cancel := context.WithCancelCause(queue)
	defer cancel(nil)
	if e.Context != nil {
		stop := context.AfterFunc(e.Context, func() { cancel(context.Cause(e.Context)) })
		defer stop()
	}
	release, err := free.take(ctx)
	if err != nil {
		return err
	}
	defer release()
	defer func() {
		caught := recover()
		if caught != nil {
			err = &PanicError{Text: mask.PanicText(caught), Stack: debug.Stack()}
		}
	}()
	return e.Do(context.WithValue(ctx, entryKey{}, e), payload)
}

type entryKey struct{}

// SetActivity sets what dumps show for the running task of a context. end restores the previous
// activity.
func SetActivity(ctx context.Context, a report.Activity) (end func()) {
	e, ok := ctx.Value(entryKey{}).(*entry)
	if !ok {
		return func() {}
	}
	before := e.activity.Swap(&a)
	return func() { e.activity.Store(before) }
}

// Operation returns Task.Context of the running task. Unlike ctx, it outlives the current attempt.
func Operation(ctx context.Context) context.Context {
	e, ok := ctx.Value(entryKey{}).(*entry)
	if !ok || e.Context == nil {
		return ctx
	}
	return e.Context
}
