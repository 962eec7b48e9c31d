package follow

import (
	"context"
	"errors"
	"runtime/debug"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Following connects one Listener to a watch.
type Following struct {
	pool     *Pool
	feed     *feed
	listener Listener

	wake   chan struct{}
	quit   chan struct{}
	done   chan struct{}
	synced chan struct{} // closed after the first Reset returned
	stop   sync.Once

	mu    sync.Mutex
	inbox inbox
}

func newFollowing(p *Pool, f *feed, l Listener) *Following {
	m := &Following{
		pool:     p,
		feed:     f,
		listener: l,
		wake:     make(chan struct{}, 1),
		quit:     make(chan struct{}),
		done:     make(chan struct{}),
		synced:   make(chan struct{}),
	}
	go m.run()
	return m
}

// put changes the inbox and wakes the goroutine of the Listener.
func (m *Following) put(change func(*inbox)) {
	m.mu.Lock()
	change(&m.inbox)
	m.mu.Unlock()
	m.rouse()
}

func (m *Following) rouse() {
	select {
	case m.wake <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// run passes changes to the Listener until Stop.
func (m *Following) run() {
	defer close(m.done)
	first := true
	for {
		select {
		case <-m.quit:
			return
		case <-m.wake:
		}
		for {
			next, ok := m.next()
			if !ok {
				break
			}
			m.callListener(next)
			if first && next.whole {
				first = false
				close(m.synced)
			}
		}
	}
}

func (m *Following) next() (notification, bool) {
	select {
	case <-m.quit:
		return notification{}, false
	default:
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.inbox.next()
}

// callListener makes one call of the Listener. If the call panics, it reports the panic and
// sends all objects again.
func (m *Following) callListener(n notification) {
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		if m.pool.Panicked != nil {
			m.pool.Panicked(cause, debug.Stack())
		}
		if !n.whole { // after a panic in Reset, another Reset would panic again
			m.feed.resend(m)
		}
	}()
	switch {
	case n.whole:
		m.listener.Reset(n.bodies)
	case n.body != nil:
		m.listener.Set(n.body)
	default:
		m.listener.Remove(n.ref)
	}
}

// resend sends all objects to a member again.
func (f *feed) resend(m *Following) {
	f.mu.Lock()
	defer f.mu.Unlock() // hold the lock during put, so that it can't replace newer states
	bodies := f.all()
	m.put(func(in *inbox) { in.reset(bodies) })
}

// Wait waits until the Listener has received all existing objects. If the context ends first,
// the error is that of the last list or watch, or else the cause of the context.
func (m *Following) Wait(ctx context.Context) error {
	select {
	case <-m.synced:
		return nil
	case <-m.done:
		return errors.New("the watch was stopped")
	case <-ctx.Done():
	}
	if err := m.feed.lastError(); err != nil {
		return err
	}
	return context.Cause(ctx)
}

// Err returns the error of the last list or watch, or nil if it succeeded.
func (m *Following) Err() error { return m.feed.lastError() }

// Stop ends the calls of the Listener. It returns when no call is in progress. Calling Stop
// again does nothing.
func (m *Following) Stop() {
	m.stop.Do(func() {
		m.feed.drop(m)
		close(m.quit)
		<-m.done
		m.pool.leave(m.feed)
	})
}

// inbox has the changes that a Listener hasn't received yet: either all objects, or the last
// states of single objects in the order of their first change.
type inbox struct {
	whole  bool
	bodies []map[string]any
	order  []object.Ref
	states map[object.Ref]map[string]any // nil means deleted
}

// notification is one call of a Listener.
type notification struct {
	whole  bool
	bodies []map[string]any
	ref    object.Ref
	body   map[string]any
}

// reset replaces all waiting changes by a complete list.
func (in *inbox) reset(bodies []map[string]any) {
	*in = inbox{whole: true, bodies: bodies}
}

func (in *inbox) set(ref object.Ref, body map[string]any) {
	if in.states == nil {
		in.states = map[object.Ref]map[string]any{}
	}
	if _, waits := in.states[ref]; !waits {
		in.order = append(in.order, ref)
	}
	in.states[ref] = body
}

func (in *inbox) remove(ref object.Ref) { in.set(ref, nil) }

func (in *inbox) next() (notification, bool) {
	if in.whole {
		n := notification{whole: true, bodies: in.bodies}
		in.whole = false
		in.bodies = nil
		return n, true
	}
	if len(in.order) == 0 {
		return notification{}, false
	}
	ref := in.order[0]
	in.order = in.order[1:]
	n := notification{ref: ref, body: in.states[ref]}
	delete(in.states, ref)
	return n, true
}
