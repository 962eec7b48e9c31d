package cluster

import (
	"sync"
	"time"
)

// outage records since when all requests have failed. All requests share it, so that a
// thousand objects don't each wait for half a minute when the server is down.
type outage struct {
	mu    sync.Mutex
	met   bool // whether the server has ever answered
	since time.Time
	last  time.Time
}

// recordSuccess records a successful response.
func (o *outage) recordSuccess() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.met = true
	o.since = time.Time{}
}

// recordFailure records a failure. It returns the time since which all requests have failed,
// and whether the server has ever answered. If the last failure was at least quiet ago,
// a new outage begins, because no request was sent in between.
func (o *outage) recordFailure(now time.Time, quiet time.Duration) (since time.Time, met bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.since.IsZero() || now.Sub(o.last) >= quiet {
		o.since = now
	}
	o.last = now
	return o.since, o.met
}
