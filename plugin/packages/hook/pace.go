package hook

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

// Pace limits how often hooks run, according to their settings. A token bucket holds up to
// executionBurst runs, and gains one every executionMinInterval.
//
// Only runs that events and schedules trigger are counted and delayed. Runs of a stage and
// synchronizations are neither counted nor delayed, because the package waits for them. Several
// goroutines may use a Pace. The zero value is ready to use.
type Pace struct {
	// Clock is the system clock if nil.
	Clock clock.Clock

	mu      sync.Mutex
	buckets map[*Hook]*rate.Limiter
}

// Delay returns how long to wait until a run with these triggers may begin, or 0 if it may
// begin now. It takes no token. A queue that waits this long before it merges handles all
// events of that time in one run.
func (p *Pace) Delay(h *Hook, triggers []Trigger) time.Duration {
	bucket := p.bucket(h, triggers)
	if bucket == nil {
		return 0
	}
	missing := 1 - bucket.TokensAt(p.clock().Now())
	return max(0, time.Duration(missing*float64(h.Config.Settings.MinInterval)))
}

// wait takes a token from the bucket, and waits until it is available. It returns an error if
// the context ends first, and then takes no token.
func (p *Pace) wait(ctx context.Context, h *Hook, triggers []Trigger) error {
	bucket := p.bucket(h, triggers)
	if bucket == nil {
		return nil
	}
	now := p.clock().Now()
	reserved := bucket.ReserveN(now, 1)
	delay := reserved.DelayFrom(now)
	if delay == 0 {
		return nil
	}
	timer := p.clock().NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C():
		return nil
	case <-ctx.Done():
		reserved.CancelAt(p.clock().Now())
		return fmt.Errorf("delayed by settings.executionMinInterval (%s): %w",
			h.Config.Settings.MinInterval, context.Cause(ctx))
	}
}

// bucket returns the bucket that counts a run, or nil if the run isn't limited.
func (p *Pace) bucket(h *Hook, triggers []Trigger) *rate.Limiter {
	settings := h.Config.Settings
	if p == nil || settings.MinInterval <= 0 || !isPaced(triggers) {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	bucket, ok := p.buckets[h]
	if !ok {
		bucket = rate.NewLimiter(rate.Every(settings.MinInterval), int(max(1, settings.Burst)))
		if p.buckets == nil {
			p.buckets = map[*Hook]*rate.Limiter{}
		}
		p.buckets[h] = bucket
	}
	return bucket
}

// Forget drops the buckets of hooks that aren't in the set. Call it after reloading the hooks.
func (p *Pace) Forget(set *Set) {
	p.mu.Lock()
	defer p.mu.Unlock()
	kept := map[*Hook]*rate.Limiter{}
	for _, h := range set.Hooks {
		if bucket, ok := p.buckets[h]; ok {
			kept[h] = bucket
		}
	}
	p.buckets = kept
}

func (p *Pace) clock() clock.Clock {
	if p.Clock == nil {
		return clock.RealClock{}
	}
	return p.Clock
}

// isPaced reports whether events and schedules are the only triggers. A run that the package
// waits for is never delayed, even if other triggers were merged into it.
func isPaced(triggers []Trigger) bool {
	for _, t := range triggers {
		if t.Binding != binding.OnSchedule && (t.Binding != binding.OnKubernetes || t.Change == nil) {
			return false
		}
	}
	return len(triggers) > 0
}
