package live

import (
	"slices"
	"time"
)

// unserved is a binding whose kind the cluster doesn't serve. It has no objects for now.
type unserved struct{ hook, binding string }

// awaitKind starts to look for the kind of a binding, until it is served or the monitor stops.
func (m *Monitor) awaitKind(b *bound, causeErr error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.stopped {
		return errStopped
	}
	if m.unserved == nil {
		m.unserved = map[unserved]error{}
	}
	key := unserved{b.hook.ID, b.config.Name}
	m.unserved[key] = causeErr
	m.timer.Go(func() {
		for pause := rediscoverGap; ; pause = min(pause+time.Second, time.Minute) {
			select {
			case <-m.ctx.Done():
				return
			case <-m.clock().After(pause):
			}
			err := m.watch(m.ctx, b, true)
			if err == nil {
				return
			}
			m.mu.Lock()
			m.unserved[key] = err
			m.mu.Unlock()
		}
	})
	return nil
}

func (m *Monitor) isUnserved(hook, binding string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.unserved[unserved{hook, binding}] != nil
}

// Warnings describes the bindings that wait for their kind.
func (m *Monitor) Warnings() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var all []string
	for _, err := range m.unserved {
		all = append(all, err.Error()+": the binding has no objects until the cluster serves the kind")
	}
	slices.Sort(all)
	return all
}
