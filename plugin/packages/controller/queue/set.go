package queue

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// Options configures a Set.
type Options struct {
	// Clock defaults to the system clock.
	Clock clock.Clock
	// Retry defaults to DefaultRetry.
	Retry Retry
	// Log receives each failure. It may be nil.
	Log *slog.Logger
}

// Set holds all queues. It is safe for concurrent use.
type Set struct {
	clock clock.Clock
	retry Retry
	log   *slog.Logger
	slots slots

	mu       sync.Mutex
	queues   map[string]*fifo
	closeErr error
	workers  sync.WaitGroup
}

// New returns a Set without queues.
func New(o Options) *Set {
	s := &Set{clock: o.Clock, retry: o.Retry, log: o.Log, slots: make(slots, maxYoungTasks), queues: map[string]*fifo{}}
	if s.clock == nil {
		s.clock = clock.RealClock{}
	}
	if s.retry == (Retry{}) {
		s.retry = DefaultRetry()
	}
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	return s
}

// Open creates a queue, so that a dump shows it even if it is empty.
func (s *Set) Open(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closeErr == nil {
		s.queue(name)
	}
}

// Add appends a task to a queue and creates the queue if necessary. It returns false
// without calling Done if a task with the same Key is waiting, or after Close.
func (s *Set) Add(name string, t Task) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closeErr != nil {
		return false
	}
	q := s.queue(name)
	for i, e := range q.entries {
		runs := i == 0 && q.active
		if t.Key != "" && e.Key == t.Key && !runs && e.endReason() == nil {
			return false
		}
	}
	q.entries = append(q.entries, &entry{Task: t, enqueued: s.clock.Now()})
	q.startWorker()
	return true
}

// queue returns a queue and creates it if necessary. The caller holds the lock.
func (s *Set) queue(name string) *fifo {
	q, ok := s.queues[name]
	if !ok {
		q = &fifo{set: s, name: name, wake: make(chan struct{}, 1)}
		q.ctx, q.cancel = context.WithCancelCause(context.Background())
		s.queues[name] = q
	}
	return q
}

// Retry starts the next attempt of a queue's first task at once. It returns false if no
// task waits for a retry.
func (s *Set) Retry(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	q, ok := s.queues[name]
	if !ok || len(q.entries) == 0 || q.active || q.entries[0].next.IsZero() {
		return false
	}
	q.entries[0].next = time.Time{}
	q.wakeWorker()
	return true
}

// Remove removes a queue and its sub-queues. Waiting tasks are dropped and running ones
// canceled. It doesn't wait for them, so a task may remove its own queue.
func (s *Set) Remove(name string, causeErr error) {
	s.remove(func(q string) bool { return belongsTo(q, name) }, causeErr)
}

// DropBelow removes the sub-queues of a queue. It waits until none of their tasks run or
// ctx ends.
func (s *Set) DropBelow(ctx context.Context, name string, causeErr error) error {
	return waitForWorkers(ctx, s.remove(func(q string) bool { return q != name && belongsTo(q, name) }, causeErr))
}

// Close removes all queues and refuses new tasks. It waits until no task runs or ctx ends.
func (s *Set) Close(ctx context.Context, causeErr error) error {
	s.mu.Lock()
	s.closeErr = errors.Join(ErrDropped, causeErr)
	s.mu.Unlock()
	return waitForWorkers(ctx, s.remove(func(string) bool { return true }, causeErr))
}

func waitForWorkers(ctx context.Context, workers []<-chan struct{}) error {
	for _, ended := range workers {
		select {
		case <-ended:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// remove removes queues and returns channels that close when their workers end.
func (s *Set) remove(which func(name string) bool, causeErr error) []<-chan struct{} {
	if causeErr == nil {
		causeErr = ErrDropped
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var workers []<-chan struct{}
	for name, q := range s.queues {
		if !which(name) {
			continue
		}
		delete(s.queues, name)
		q.cancel(causeErr)
		if q.idle != nil {
			workers = append(workers, q.idle)
		}
	}
	return workers
}

// belongsTo reports whether a queue is the main queue of an instance or one of its sub-queues.
func belongsTo(queue, instance string) bool {
	return queue == instance || strings.HasPrefix(queue, instance+"/")
}

func (s *Set) reportFailure(queue, task string, err error, delay time.Duration) {
	application, _, _ := strings.Cut(queue, "/")
	log := s.log.With("application", application)
	var panicked *PanicError
	if errors.As(err, &panicked) {
		log = log.With("stack", string(panicked.Stack))
	}
	log.Error("task failed", "queue", queue, "task", task, "error", err.Error(), "retry", delay.String())
}
