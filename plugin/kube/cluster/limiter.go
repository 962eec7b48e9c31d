package cluster

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// DefaultMaxRequests is the default of --concurrency. It also holds for commands without that flag.
const DefaultMaxRequests = 32

const (
	// defaultConcurrency suits control planes with a round trip of 10 to 50 ms.
	defaultConcurrency = 16
	// restoreAfter is how long the window stays reduced after the last 429 response.
	restoreAfter = 10 * time.Second
	// throttlePeriod is the period in which several 429 responses count as one. Requests
	// that are in flight together then only halve the window once.
	throttlePeriod = time.Second
)

// Limiter limits the number of concurrent requests. The limit, called the window, is
// halved when the server throttles requests. It returns to its full size after 10 s
// without throttling.
type Limiter struct {
	clock clock.PassiveClock
	size  int

	mu       sync.Mutex
	window   int
	inFlight int
	halvedAt time.Time // when the window was last halved
	restore  time.Time // when the window returns to full size; zero if it is full
	waiting  []chan struct{}
}

// NewLimiter creates a limiter with n slots. If n is less than 1, it has 16 slots. If c
// is nil, it uses the real clock.
func NewLimiter(n int, c clock.PassiveClock) *Limiter {
	if n < 1 {
		n = defaultConcurrency
	}
	if c == nil {
		c = clock.RealClock{}
	}
	return &Limiter{clock: c, size: n, window: n}
}

// Acquire waits for a slot. It only fails if the context ends.
func (l *Limiter) Acquire(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	l.mu.Lock()
	l.refresh()
	if l.inFlight < l.window && len(l.waiting) == 0 {
		l.inFlight++
		l.mu.Unlock()
		return nil
	}
	turn := make(chan struct{})
	l.waiting = append(l.waiting, turn)
	l.mu.Unlock()

	select {
	case <-turn:
		return nil
	case <-ctx.Done():
		l.abandon(turn)
		return ctx.Err()
	}
}

// abandon removes a waiter from the queue. If the waiter has just received a slot,
// abandon passes the slot on.
func (l *Limiter) abandon(turn chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, w := range l.waiting {
		if w == turn {
			l.waiting = append(l.waiting[:i], l.waiting[i+1:]...)
			return
		}
	}
	l.inFlight--
	l.admit()
}

// Release returns a slot.
func (l *Limiter) Release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inFlight--
	l.admit()
}

// ReportThrottling reports that the server has throttled a request (429 or Retry-After).
func (l *Limiter) ReportThrottling() {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.clock.Now()
	if now.Sub(l.halvedAt) >= throttlePeriod {
		l.window = max(1, l.window/2)
		l.halvedAt = now
	}
	l.restore = now.Add(restoreAfter)
}

// Window returns the current window.
func (l *Limiter) Window() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refresh()
	return l.window
}

// refresh restores the window after restoreAfter. No timer is necessary: a waiter always waits for
// another caller's slot, and Release calls refresh.
func (l *Limiter) refresh() {
	if !l.restore.IsZero() && !l.clock.Now().Before(l.restore) {
		l.window = l.size
		l.restore = time.Time{}
	}
}

// admit gives free slots to the waiters, in order of arrival.
func (l *Limiter) admit() {
	l.refresh()
	for len(l.waiting) > 0 && l.inFlight < l.window {
		l.inFlight++
		close(l.waiting[0])
		l.waiting = l.waiting[1:]
	}
}
