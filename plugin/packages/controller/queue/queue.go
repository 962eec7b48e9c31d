package queue

import (
	"context"
	"slices"
	"time"
)

// fifo is one queue. The lock of its Set protects it.
type fifo struct {
	set     *Set
	name    string
	entries []*entry
	// active reports whether the first task is running.
	active bool
	// wake interrupts a pause after a change of the queue.
	wake chan struct{}
	// ctx is canceled when the queue is dropped.
	ctx    context.Context //nolint:containedctx // the queue starts the worker with it
	cancel context.CancelCauseFunc
	// idle is closed when the worker ends. It is nil without a worker.
	idle chan struct{}
}

func (q *fifo) wakeWorker() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// startWorker starts the worker unless it is already running. The caller holds the lock.
func (q *fifo) startWorker() {
	if q.idle != nil {
		q.wakeWorker()
		return
	}
	q.idle = make(chan struct{})
	q.set.workers.Add(1)
	go q.runTasks()
}

// runTasks runs tasks until the queue is empty.
func (q *fifo) runTasks() {
	defer q.set.workers.Done()
	for {
		head, payload, pause, dropped := q.next()
		for _, d := range dropped {
			d.entry.finish(d.causeErr)
		}
		switch {
		case len(dropped) > 0:
		case head == nil && pause == 0:
			if q.stopIfIdle() {
				return
			}
		case head == nil:
			q.pause(pause)
		default:
			q.handleResult(head, head.run(q.ctx, q.set.slots, payload))
		}
	}
}

// stopIfIdle ends the worker unless a task was added in the meantime.
func (q *fifo) stopIfIdle() bool {
	q.set.mu.Lock()
	defer q.set.mu.Unlock()
	if len(q.entries) > 0 {
		return false
	}
	close(q.idle)
	q.idle = nil
	return true
}

// drop is a dropped task with the reason.
type drop struct {
	entry    *entry
	causeErr error
}

// next returns the first task if it is due, together with its merged payload. Otherwise it
// returns how long to wait. Before that, it drops tasks whose operation has ended.
func (q *fifo) next() (head *entry, payload any, pause time.Duration, dropped []drop) {
	q.set.mu.Lock()
	defer q.set.mu.Unlock()
	q.entries = slices.DeleteFunc(q.entries, func(e *entry) bool {
		causeErr := e.endReason()
		if causeErr == nil && q.ctx.Err() != nil {
			causeErr = context.Cause(q.ctx)
		}
		if causeErr != nil {
			dropped = append(dropped, drop{e, causeErr})
		}
		return causeErr != nil
	})
	if len(dropped) > 0 || len(q.entries) == 0 {
		return nil, nil, 0, dropped
	}
	head = q.entries[0]
	pause = q.wait(head)
	if pause > 0 {
		return nil, nil, pause, nil
	}
	q.active = true
	return head, q.merge(head), 0, nil
}

// wait returns how long the first task still has to wait.
func (q *fifo) wait(head *entry) time.Duration {
	var pause time.Duration
	if !head.next.IsZero() {
		pause = head.next.Sub(q.set.clock.Now())
	}
	if head.Delay != nil {
		pause = max(pause, head.Delay(head.Payload))
	}
	return pause
}

// merge merges matching tasks of the queue into the first one.
func (q *fifo) merge(head *entry) any {
	if head.Merge == nil {
		return head.Payload
	}
	behind := q.entries[1:]
	waiting := make([]any, len(behind))
	for i, e := range behind {
		if e.Merge != nil && e.Context == head.Context {
			waiting[i] = e.Payload
		}
	}
	merged, taken := head.Merge(head.Payload, waiting)
	rest := []*entry{head}
	for i, e := range behind {
		if !slices.Contains(taken, i) {
			rest = append(rest, e)
		} else if e.Done != nil {
			head.merged = append(head.merged, e)
		}
	}
	head.Payload = merged
	q.entries = rest
	return merged
}

// pause waits until the time is over, the queue changes or an operation ends.
func (q *fifo) pause(d time.Duration) {
	q.set.mu.Lock()
	operations := make([]context.Context, 0, 1)
	for _, e := range q.entries {
		if e.Context != nil && !slices.Contains(operations, e.Context) {
			operations = append(operations, e.Context)
		}
	}
	q.set.mu.Unlock()
	for _, o := range operations {
		defer context.AfterFunc(o, q.wakeWorker)()
	}
	timer := q.set.clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C():
	case <-q.wake:
	case <-q.ctx.Done():
	}
}

// handleResult handles the result of the first task.
func (q *fifo) handleResult(head *entry, err error) {
	q.set.mu.Lock()
	q.active = false
	causeErr := head.endReason()
	if causeErr == nil && q.ctx.Err() != nil {
		causeErr = context.Cause(q.ctx)
	}
	if err != nil && causeErr == nil {
		head.err = err
		head.failures++
		delay := q.set.retry.After(head.failures)
		next := q.set.clock.Now().Add(delay)
		head.next = next
		q.set.mu.Unlock()
		q.set.reportFailure(q.name, head.Name, err, delay)
		if head.Failed != nil {
			head.Failed(err, next)
		}
		return
	}
	q.entries = q.entries[1:]
	q.set.mu.Unlock()
	if err != nil {
		err = causeErr
	}
	head.finish(err)
}
