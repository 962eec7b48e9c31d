package apart

import (
	"context"
	"sync"
)

// renderLimiter limits concurrent renderings to atOnce, and to one for each namespace. Slow
// templates of one user therefore don't block other users. The zero value is ready to
// use.
type renderLimiter struct {
	mu      sync.Mutex
	inside  map[string]bool
	waiting []*waiter // in order of arrival
}

type waiter struct {
	namespace string
	turn      chan struct{} // closed when the waiter is admitted, with mu held
}

// enter waits for a turn. The caller calls leave when it has finished.
func (t *renderLimiter) enter(ctx context.Context, namespace string) (leave func(), err error) {
	w := &waiter{namespace, make(chan struct{})}
	t.mu.Lock()
	if t.inside == nil {
		t.inside = map[string]bool{}
	}
	t.waiting = append(t.waiting, w)
	t.admit()
	t.mu.Unlock()
	select {
	case <-w.turn:
		return func() { t.leave(namespace) }, nil
	case <-ctx.Done():
		t.removeWaiter(w)
		return nil, context.Cause(ctx)
	}
}

// admit admits the waiters that the limits allow.
func (t *renderLimiter) admit() {
	var rest []*waiter
	for _, w := range t.waiting {
		if len(t.inside) >= atOnce || t.inside[w.namespace] {
			rest = append(rest, w)
			continue
		}
		t.inside[w.namespace] = true
		close(w.turn)
	}
	t.waiting = rest
}

func (t *renderLimiter) leave(namespace string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.inside, namespace)
	t.admit()
}

// removeWaiter removes a waiter that has given up. The waiter may have been admitted in the
// meantime.
func (t *renderLimiter) removeWaiter(w *waiter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	select {
	case <-w.turn:
		delete(t.inside, w.namespace)
	default:
		for i, other := range t.waiting {
			if other == w {
				t.waiting = append(t.waiting[:i], t.waiting[i+1:]...)
				break
			}
		}
	}
	t.admit()
}
