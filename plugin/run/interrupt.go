package run

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
)

// maxInquiryTime limits how long a renewal of the lock waits for the executor's answer.
const maxInquiryTime = 2 * time.Second

// stoppedError is the cause with which another run ends this one.
type stoppedError struct{ by string }

// Error names the other run.
func (e *stoppedError) Error() string { return "interrupted by " + e.by }

// mayInterrupt decides whether a rollback asks the holder of its lock to stop.
func (r *Run) mayInterrupt(ctx context.Context) bool {
	if r.destination == nil {
		return false
	}
	return r.options.Interrupts || (!r.options.Agreed && r.observer.ConfirmInterrupt(ctx))
}

// acceptInterrupts lets other runs stop an apply while it only waits for its objects. It returns the channel for
// apply.Executor.Inquiries, which is nil for other runs.
func (r *Run) acceptInterrupts(held locks) <-chan func(work string) {
	if r.destination != nil || r.options.Plan.Destroys {
		return nil
	}
	inquiries := make(chan func(work string))
	decide := func(by string) (refusal string) {
		answer := make(chan string, 1)
		inquire := func(work string) {
			if work == "" {
				r.stop(&stoppedError{by})
			}
			answer <- work
		}
		select {
		case inquiries <- inquire:
			return <-answer
		case <-r.loader.Clock.After(maxInquiryTime):
			return "it records or rolls back its changes"
		}
	}
	for _, session := range held {
		session.OnInterrupt(decide)
	}
	return inquiries
}

// explainStop names the run that has stopped this one. It returns other errors unchanged.
func (r *Run) explainStop(ctx context.Context, err error) error {
	stopped, isStopped := errors.AsType[*stoppedError](context.Cause(ctx))
	if !isStopped || len(r.outcome.Unsaved) > 0 {
		return err
	}
	return &host.Error{
		Ending: host.Interrupted,
		Err:    fmt.Errorf("%w while waiting for readiness\nthis run has undone nothing and deleted nothing more", stopped),
	}
}
