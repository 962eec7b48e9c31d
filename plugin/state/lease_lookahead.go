package state

import (
	"context"
	"slices"
	"sync"
)

// leaseLookahead holds the observations of Leases that the run acquires later.
type leaseLookahead struct {
	mu       sync.Mutex
	expected []string
	seen     map[string]*watchedLease
}

// Expect names the manifests that the run will lock. A killed run leaves
// a Lease for each of its manifests. While Begin waits for the first of them to expire, it also
// watches the others. So the run waits for one TTL, not for one per manifest.
func (s *Store) Expect(manifests ...string) {
	s.leaseLookahead.mu.Lock()
	defer s.leaseLookahead.mu.Unlock()
	s.leaseLookahead.expected = slices.Clone(manifests)
	s.leaseLookahead.seen = map[string]*watchedLease{}
}

// watchedLease returns the observations of a manifest's Lease so far. The wait for it starts now.
func (a *leaseLookahead) watchedLease(manifest string) *watchedLease {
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
	s.leaseLookahead.mu.Lock()
	defer s.leaseLookahead.mu.Unlock()
	for _, manifest := range s.leaseLookahead.expected {
		if manifest == present || s.leaseLookahead.seen[manifest] != nil {
			continue
		}
		u, err := s.Client.Get(ctx, leases(), s.RecordNamespace.String(), LockName(manifest))
		if err != nil {
			continue
		}
		w := &watchedLease{}
		s.observe(ctx, w, u)
		s.leaseLookahead.seen[manifest] = w
	}
}
