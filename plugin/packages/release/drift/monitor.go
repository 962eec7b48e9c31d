package drift

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// The time between two checks is Period or Monitor.Every, plus a random part of up to a
// quarter of it.
const (
	Period = 4 * time.Minute
	spread = 4
)

// Monitor checks the objects of all applications. It is safe for concurrent use. Don't
// change its fields after the first call.
type Monitor struct {
	Cluster Cluster
	// Missing receives the missing objects of an application, in the goroutine of Run. It
	// must return soon.
	Missing func(name string, refs []object.Ref)
	// Failed receives errors of checks. It may be nil.
	Failed func(error)
	// Clock defaults to the real clock.
	Clock clock.Clock
	// Every is the minimum time between two checks. It defaults to Period.
	Every time.Duration
	// Random returns a number from 0 to n-1, like rand.N.
	Random func(n time.Duration) time.Duration

	mu    sync.Mutex
	state map[string]*expectation
	turn  int // counts the changes that may make a running check outdated
}

// expectation is the state of one application.
type expectation struct {
	objects []Object // empty if nothing is checked
	pauses  int
	turn    int // turn of its last change
}

// Expect starts to check for the objects of a deployed application. They replace those of
// an earlier call.
func (m *Monitor) Expect(name string, objects []Object) {
	m.change(name, func(e *expectation) { e.objects = slices.Clone(objects) })
}

// Forget ends the check, because the application is in maintenance, not deployed or
// removed. Pauses stay in effect.
func (m *Monitor) Forget(name string) {
	m.change(name, func(e *expectation) { e.objects = nil })
}

// Pause stops the check until the returned function is called. If there are several pauses,
// all must end. Calling resume again has no effect.
func (m *Monitor) Pause(name string) (resume func()) {
	m.change(name, func(e *expectation) { e.pauses++ })
	return sync.OnceFunc(func() { m.change(name, func(e *expectation) { e.pauses-- }) })
}

func (m *Monitor) change(name string, by func(*expectation)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.state == nil {
		m.state = map[string]*expectation{}
	}
	e := m.state[name]
	if e == nil {
		e = &expectation{}
		m.state[name] = e
	}
	by(e)
	m.turn++
	e.turn = m.turn
	if len(e.objects) == 0 && e.pauses == 0 {
		delete(m.state, name)
	}
}

// Run runs checks until ctx ends.
func (m *Monitor) Run(ctx context.Context) {
	c := m.Clock
	if c == nil {
		c = clock.RealClock{}
	}
	every := m.Every
	if every <= 0 {
		every = Period
	}
	for {
		wait := every
		if m.Random != nil && every >= spread {
			wait += m.Random(every / spread)
		}
		timer := c.NewTimer(wait)
		select {
		case <-timer.C():
			m.Check(ctx)
		case <-ctx.Done():
			timer.Stop()
			return
		}
	}
}

// Check runs one check and reports missing objects.
func (m *Monitor) Check(ctx context.Context) {
	looked, turns := m.listDue()
	var all []Object
	for _, name := range slices.Sorted(maps.Keys(looked)) {
		all = append(all, looked[name]...)
	}
	if len(all) == 0 {
		return
	}
	missing, err := Absent(ctx, m.Cluster, "", all)
	if err != nil && m.Failed != nil && ctx.Err() == nil {
		m.Failed(err)
	}
	absent := make(map[object.Ref]bool, len(missing))
	for _, ref := range missing {
		absent[ref] = true
	}
	for _, name := range slices.Sorted(maps.Keys(looked)) {
		var refs []object.Ref
		for _, o := range looked[name] {
			if absent[o.Ref] {
				refs = append(refs, o.Ref)
			}
		}
		if len(refs) > 0 && m.isUnchanged(name, turns[name]) {
			m.Missing(name, refs)
		}
	}
}

// listDue returns the objects of the applications to check now, and the turns of their last
// changes.
func (m *Monitor) listDue() (map[string][]Object, map[string]int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := map[string][]Object{}
	turns := map[string]int{}
	for name, e := range m.state {
		if e.pauses == 0 && len(e.objects) > 0 {
			out[name] = e.objects
			turns[name] = e.turn
		}
	}
	return out, turns
}

// isUnchanged reports whether an application hasn't changed since a turn.
func (m *Monitor) isUnchanged(name string, turn int) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := m.state[name]
	return e != nil && e.turn == turn
}
