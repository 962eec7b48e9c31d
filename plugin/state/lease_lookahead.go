package state

import (
	"context"
	"slices"
	"sync"
)

// ahead holds the observations of Leases that the run acquires later.
type ahead struct {
	mu       sync.Mutex
	expected []string
	seen     map[string]*watchedLease
	// acquired has the expected Leases that the run has taken so far.
	acquired []*lease
}

// Expect names the manifests that the run will lock, one Begin after the other. A killed run leaves
// a Lease for each of its manifests. While Begin waits for the first of them to expire, it also
// watches the others. So the run waits for one TTL, not for one per manifest.
func (s *Store) Expect(manifests ...string) {
	s.ahead.mu.Lock()
	defer s.ahead.mu.Unlock()
	s.ahead.acquired = nil
	s.ahead.expected = slices.Clone(manifests)
	s.ahead.seen = map[string]*watchedLease{}
}

// watchedLease returns the observations of a manifest's Lease so far. The wait for it starts now.
func (a *ahead) watchedLease(manifest string) *watchedLease {
	a.mu.Lock()
	defer a.mu.Unlock()
	w := a.seen[manifest]
	if w == nil {
		return &watchedLease{}
	}
	delete(a.seen, manifest)
	return w
}

// readAhead reads the Leases that the run takes later. Errors don't matter here: Begin reads the
// Lease again.
func (s *Store) readAhead(ctx context.Context, present string) {
	s.ahead.mu.Lock()
	defer s.ahead.mu.Unlock()
	for _, manifest := range s.ahead.expected {
		if manifest == present || s.ahead.seen[manifest] != nil {
			continue
		}
		u, err := s.Client.Get(ctx, leases(), s.Home.String(), LockName(manifest))
		if err != nil {
			continue
		}
		w := &watchedLease{}
		s.observe(ctx, w, u)
		s.ahead.seen[manifest] = w
	}
}

// findLeader returns the leader for the next Lease, or nil.
func (a *ahead) findLeader() *lease {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.acquired) < maxRenewedLeases {
		return nil
	}
	return a.acquired[0]
}

func (a *ahead) addAcquired(l *lease) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if slices.Contains(a.expected, l.manifest) {
		a.acquired = append(a.acquired, l)
	}
	if l.leader != nil {
		l.leader.addFollower(l)
	}
}
