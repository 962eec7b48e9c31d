package cluster

import (
	"context"
	"net/http"
	"path"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

func TestLimiterHalvesAndRestores(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Unix(1000, 0))
	l := NewLimiter(0, clk)
	assert.Equal(t, 16, l.Window())

	for range 16 {
		l.ReportThrottling()
	}
	assert.Equal(t, 8, l.Window(), "several 429 responses at the same time halve the window once")
	for _, want := range []int{4, 2, 1, 1} {
		clk.Step(time.Second)
		l.ReportThrottling()
		assert.Equal(t, want, l.Window())
	}
	clk.Step(9 * time.Second)
	assert.Equal(t, 1, l.Window())
	clk.Step(time.Second)
	assert.Equal(t, 16, l.Window(), "the window is restored after ten seconds")
}

func TestLimiterBlocksWhenFull(t *testing.T) {
	l := NewLimiter(3, nil)
	var inFlight atomic.Int32
	var mu sync.Mutex
	var most int32
	var wg sync.WaitGroup
	for range 50 {
		wg.Go(func() {
			if err := l.Acquire(t.Context()); err != nil {
				t.Error(err)
				return
			}
			defer l.Release()
			now := inFlight.Add(1)
			mu.Lock()
			most = max(most, now)
			mu.Unlock()
			time.Sleep(time.Millisecond)
			inFlight.Add(-1)
		})
	}
	wg.Wait()
	assert.Equal(t, int32(3), most)
}

// If the window shrinks below the number of requests in flight, new requests wait until
// enough slots are released. When the window is restored, all waiters get a slot.
func TestLimiterWindowChangesWithRequestsInFlight(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Unix(1000, 0))
	l := NewLimiter(4, clk)
	for range 4 {
		require.NoError(t, l.Acquire(t.Context()))
	}
	var got atomic.Int32
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			if l.Acquire(t.Context()) == nil {
				got.Add(1)
			}
		})
	}
	waiters := func(n int) bool { l.mu.Lock(); defer l.mu.Unlock(); return len(l.waiting) == n }
	require.Eventually(t, func() bool { return waiters(4) }, time.Minute, time.Millisecond)
	l.ReportThrottling() // window 2, 4 requests in flight
	l.Release()
	l.Release()
	assert.True(t, waiters(4), "two requests in flight fill the window")
	l.Release()
	require.Eventually(t, func() bool { return got.Load() == 1 }, time.Minute, time.Millisecond)
	clk.Step(10 * time.Second)
	l.Release()
	wg.Wait()
	assert.Equal(t, int32(4), got.Load())
}

func TestLimiterGivesUpWithTheContext(t *testing.T) {
	l := NewLimiter(1, nil)
	require.NoError(t, l.Acquire(t.Context()))
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	require.ErrorIs(t, l.Acquire(ctx), context.DeadlineExceeded)
	require.ErrorIs(t, l.Acquire(ctx), context.DeadlineExceeded, "after the end of the context, Acquire fails even if a slot is free")
	l.Release()
	require.NoError(t, l.Acquire(t.Context()), "a cancelled waiter holds no slot")
}

// If a waiter gives up just when it receives a slot, the next waiter gets the slot.
func TestLimiterPassesOnAnAbandonedSlot(t *testing.T) {
	l := NewLimiter(1, nil)
	require.NoError(t, l.Acquire(t.Context()))
	turn := make(chan struct{})
	l.waiting = append(l.waiting, turn)
	l.Release()
	l.abandon(turn)
	assert.Zero(t, l.inFlight)
}

func TestMaxRequestsLimitsEverythingButRenewalsOfLeases(t *testing.T) {
	arrived, release := make(chan string, 4), make(chan struct{})
	c := connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		arrived <- path.Base(r.URL.Path)
		<-release
		answer(200, okConfigMap)(w, r)
	}), func(o *Options) { o.MaxRequests = 1 })
	var wg sync.WaitGroup
	defer wg.Wait()
	defer close(release)
	get := func(m Mapping, name string) {
		wg.Go(func() {
			_, err := c.Get(t.Context(), m, "default", name)
			assert.NoError(t, err)
		})
	}

	get(configMaps, "first")
	require.Equal(t, "first", <-arrived)
	get(configMaps, "second")
	wg.Go(func() { assert.NoError(t, c.discover(t.Context(), func(context.Context) error { return nil })) })
	require.Eventually(t, func() bool {
		c.limiter.mu.Lock()
		defer c.limiter.mu.Unlock()
		return len(c.limiter.waiting) == 2
	}, 30*time.Second, time.Millisecond)
	leases := configMaps
	leases.GVK = kinds.Lease.WithVersion("v1")
	get(leases, "lock")
	assert.Equal(t, "lock", <-arrived)
}
