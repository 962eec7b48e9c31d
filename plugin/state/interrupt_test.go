package state

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"
)

// newRunStore returns the store of a further run. It needs synctest.
func newRunStore(f *fakeCluster, user string, interrupts bool) *Store {
	s := newStore(f)
	s.Clock = clock.RealClock{}
	s.Identity.User = user
	s.Rand = rand.NewChaCha8([32]byte{user[0]})
	s.MayInterrupt = func() bool { return interrupts }
	s.DescribeLock = func(_ context.Context, l Lock) Lock {
		l.UnlockCommand = "state unlock " + l.Manifest
		return l
	}
	return s
}

func TestInterruptedHolderHandsItsLockOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakeCluster(t).withNamespace()
		holder := begin(t, newRunStore(f, "pipeline", false), "m")
		var background sync.WaitGroup
		var hasEnded, hasThirdBegun atomic.Bool
		holder.OnInterrupt(func(by string) string {
			assert.Contains(t, by, "oncall@")
			background.Go(func() {
				time.Sleep(5 * time.Second)
				hasEnded.Store(true)
				assert.NoError(t, holder.End(t.Context()))
			})
			return ""
		})
		background.Go(func() {
			queued := newRunStore(f, "queued", false)
			queued.Wait = time.Hour
			session, err := queued.Begin(t.Context(), Address{Manifest: "m"}, "apply")
			hasThirdBegun.Store(true)
			if assert.NoError(t, err) {
				assert.NoError(t, session.End(t.Context()))
			}
		})
		start := time.Now()
		rollback := begin(t, newRunStore(f, "oncall", true), "m")
		assert.Less(t, time.Since(start), 20*time.Second)
		assert.True(t, hasEnded.Load(), "two runs write at once")
		time.Sleep(time.Minute)
		assert.False(t, hasThirdBegun.Load())
		require.NoError(t, rollback.Alive())
		require.NoError(t, rollback.End(t.Context()))
		background.Wait()
	})
}

func TestOnlyARunOfTheSameInstallationIsInterrupted(t *testing.T) {
	for _, holder := range []string{"", "prod", "staging"} {
		for _, waiter := range []string{"", "staging"} {
			synctest.Test(t, func(t *testing.T) {
				f := newFakeCluster(t).withNamespace()
				session, err := newRunStore(f, "pipeline", false).Begin(t.Context(), Address{Manifest: "m", Qualifier: holder}, "state sync")
				require.NoError(t, err)
				session.OnInterrupt(func(string) string { return "it writes" })
				_, err = newRunStore(f, "oncall", true).Begin(t.Context(), Address{Manifest: "m", Qualifier: waiter}, "rollback")
				var locked *LockedError
				require.ErrorAs(t, err, &locked)
				assert.Equal(t, holder == waiter, locked.WasAsked, "%q waits for %q", waiter, holder)
				assert.Equal(t, holder == waiter, locked.Refusal == "it writes")
				require.NoError(t, session.End(t.Context()))
			})
		}
	}
}

func TestRefusedInterruptIsRepeatedUntilTheLockTimeout(t *testing.T) {
	for _, wait := range []time.Duration{0, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			f := newFakeCluster(t).withNamespace()
			var requests atomic.Int32
			begin(t, newRunStore(f, "pipeline", false), "m").OnInterrupt(func(string) string {
				requests.Add(1)
				return "it runs a hook"
			})
			s := newRunStore(f, "oncall", true)
			s.Wait = wait
			_, err := s.Begin(t.Context(), Address{Manifest: "m"}, "rollback")
			var locked *LockedError
			require.ErrorAs(t, err, &locked)
			assert.Equal(t, "it runs a hook", locked.Refusal)
			asked := requests.Load()
			assert.Equal(t, wait > 0, asked > 1)
			time.Sleep(time.Minute)
			assert.Equal(t, asked, requests.Load(), "a request has outlived its run")
		})
	}
}

func TestHolderWithoutAnAnswerIsNotReplaced(t *testing.T) {
	for _, isAlive := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			f := newFakeCluster(t).withNamespace()
			held(f, LockName("m"), "older", "2031-01-01T00:00:00.000000Z")
			for i := 1; i < 4 && isAlive; i++ { // an older version renews the Lease, and keeps its annotations
				renew := time.AfterFunc(time.Duration(i)*renewEvery, func() {
					u := f.get("Lease", LockName("m")).DeepCopy()
					u.Object["spec"].(map[string]any)["renewTime"] = time.Now().UTC().Format(microFormat)
					f.put(u.Object)
				})
				defer renew.Stop()
			}
			session, err := newRunStore(f, "oncall", true).Begin(t.Context(), Address{Manifest: "m"}, "rollback")
			if !isAlive {
				require.NoError(t, err)
				require.NoError(t, session.End(t.Context()))
				return
			}
			assert.ErrorContains(t, err, "state unlock m --force")
		})
	}
}

func TestConsentToInterruptCoversOnlyTheReportedRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakeCluster(t).withNamespace()
		pipeline := begin(t, newRunStore(f, "pipeline", false), "m")
		s := newRunStore(f, "oncall", false)
		reports := 0
		s.OnWait = func(Lock) { reports++ }
		s.MayInterrupt = func() bool {
			if reports > 1 {
				return false
			}
			// Another run takes the lock before the user agrees.
			require.NoError(t, pipeline.End(t.Context()))
			begin(t, newRunStore(f, "repair", false), "m").OnInterrupt(func(string) string {
				t.Error("the repair was asked to stop")
				return "it writes"
			})
			return true
		}
		_, err := s.Begin(t.Context(), Address{Manifest: "m"}, "rollback")
		var locked *LockedError
		require.ErrorAs(t, err, &locked)
		assert.False(t, locked.WasAsked)
		assert.Equal(t, 2, reports)
	})
}
