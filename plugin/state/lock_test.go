package state

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	testingclock "k8s.io/utils/clock/testing"
)

// aliveFor is the time after a fast renewal in which the holder may start writes.
const aliveFor = lockTTL * 2 / 3

// held creates a Lease that another run holds. Its times are off by years, since the code must not
// depend on the holder's clock.
func held(f *fakeCluster, name, holder, renewed string) {
	heldBy(f, name, holder, "theirs", renewed)
}

// heldBy creates a Lease that a given session holds.
func heldBy(f *fakeCluster, name, holder, session, renewed string) {
	f.put(map[string]any{
		"apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
		"metadata": map[string]any{"name": name, "namespace": Namespace, "annotations": map[string]any{AnnotationSession: session}},
		"spec": map[string]any{
			"holderIdentity": holder, "leaseDurationSeconds": int64(30), "leaseTransitions": int64(4),
			"acquireTime": "2031-01-01T00:00:00.000000Z", "renewTime": renewed,
		},
	})
}

// waiting is a call of Begin in progress. The test controls its clock.
type waiting struct {
	clock   *testingclock.FakeClock
	done    chan struct{}
	session *Session
	err     error
}

func beginWaiting(t *testing.T, s *Store) *waiting {
	t.Helper()
	w := &waiting{clock: s.Clock.(*testingclock.FakeClock), done: make(chan struct{})}
	go func() {
		defer close(w.done)
		w.session, w.err = s.Begin(context.Background(), Address{Manifest: "m"}, "apply")
	}()
	t.Cleanup(func() {
		<-w.done
		if w.session != nil {
			_ = w.session.End(context.Background())
		}
	})
	return w
}

// step advances the clock by d, so that Begin reads the Lease again. It returns false if Begin has
// returned.
func (w *waiting) step(t *testing.T, d time.Duration) bool {
	t.Helper()
	for range 2000 {
		select {
		case <-w.done:
			return false
		default:
		}
		if w.clock.HasWaiters() {
			w.clock.Step(d)
			return true
		}
		time.Sleep(time.Millisecond)
	}
	require.Fail(t, "Begin neither waits nor ends")
	return false
}

func TestLockText(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	_ = begin(t, newStore(f), "m")
	l, ok, err := newStore(f).Holder(t.Context(), Address{Manifest: "m"})
	require.NoError(t, err)
	assert.True(t, ok)
	assert.Equal(t, `manifest "m" is locked by alice@laptop pid 7 apply since 2026-11-29T12:00:00Z`, l.String())
	l.UnlockCommand = "kubectl tazuna state unlock"
	assert.Contains(t, (&LockedError{Lock: l}).Error(), "kubectl tazuna state unlock")
	assert.True(t, testTime.Equal(l.Renewed))

	_, ok, err = newStore(f).Holder(t.Context(), Address{Manifest: "other"})
	require.NoError(t, err)
	assert.False(t, ok)
}

func TestBeginFailsWhileTheHolderIsAlive(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	held(f, "tazuna-lock-m", "bob@ci pid 1 apply", "r0")
	s := newStore(f)
	var told []Lock
	s.OnWait = func(l Lock) { told = append(told, l) }
	w := beginWaiting(t, s)
	for i := 0; w.step(t, pollEvery); i++ {
		held(f, "tazuna-lock-m", "bob@ci pid 1 apply", fmt.Sprintf("r%d", i))
	}
	var locked *LockedError
	require.ErrorAs(t, w.err, &locked)
	assert.Equal(t, "bob@ci pid 1 apply", locked.Lock.Holder)
	assert.Contains(t, w.err.Error(), "another run is in progress")
	assert.Less(t, s.Clock.Now().Sub(testTime), lockTTL, "no need to wait for the whole TTL")
	require.Len(t, told, 1)
	assert.Empty(t, writes(f.requests())[1:], "the only write is the first create")
}

// Of three concurrent runs, the first ends and the second gets the lock. The third keeps waiting,
// since the new holder hasn't renewed the Lease yet.
func TestBeginWaitsForTheNextHolderAsForTheFirst(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	heldBy(f, "tazuna-lock-m", "bob", "one", "r0")
	s := newStore(f)
	w := beginWaiting(t, s)
	require.True(t, w.step(t, pollEvery))
	require.Eventually(t, w.clock.HasWaiters, 10*time.Second, time.Millisecond) // or the run could read between the two holders
	f.remove("Lease", "tazuna-lock-m")
	heldBy(f, "tazuna-lock-m", "carol", "two", "r1")
	require.True(t, w.step(t, pollEvery))
	require.True(t, w.step(t, pollEvery), "the run waits for carol")
	f.remove("Lease", "tazuna-lock-m")
	for w.step(t, pollEvery) {
	}
	require.NoError(t, w.err)
}

func TestBeginWaitsForALiveHolderIfWaitIsSet(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	held(f, "tazuna-lock-m", "bob", "r")
	s := newStore(f)
	s.Wait = time.Hour
	w := beginWaiting(t, s)
	for i := range 100 {
		require.True(t, w.step(t, pollEvery))
		held(f, "tazuna-lock-m", "bob", fmt.Sprintf("r%d", i))
	}
	f.remove("Lease", "tazuna-lock-m")
	for w.step(t, pollEvery) {
	}
	require.NoError(t, w.err)
	assert.Equal(t, "alice@laptop pid 7 apply", leaseHolder(f.get("Lease", "tazuna-lock-m")))
}

func TestBeginStopsWaitingInTime(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	held(f, "tazuna-lock-m", "bob", "r")
	s := newStore(f)
	s.Wait = time.Minute
	w := beginWaiting(t, s)
	for i := 0; w.step(t, pollEvery); i++ {
		held(f, "tazuna-lock-m", "bob", fmt.Sprintf("r%d", i))
	}
	var locked *LockedError
	require.ErrorAs(t, w.err, &locked)
	assert.Equal(t, time.Minute, s.Clock.Now().Sub(testTime))
}

// A dead holder's Lease is taken over after the TTL by the local clock. The times in the Lease
// don't matter.
func TestBeginTakesADeadHoldersLease(t *testing.T) {
	t.Parallel()
	for _, renewed := range []string{"2031-01-01T00:00:00.000000Z", "1999-01-01T00:00:00.000000Z", "nonsense", ""} {
		f := newFakeCluster(t).withNamespace()
		held(f, "tazuna-lock-m", "bob", renewed)
		s := newStore(f)
		w := beginWaiting(t, s)
		for s.Clock.Now().Sub(testTime) < lockTTL {
			require.True(t, w.step(t, pollEvery), "not before the TTL")
		}
		<-w.done
		require.NoError(t, w.err)
		u := f.get("Lease", "tazuna-lock-m")
		assert.Equal(t, "alice@laptop pid 7 apply", leaseHolder(u))
		transitions, _, _ := unstructured.NestedInt64(u.Object, "spec", "leaseTransitions")
		assert.EqualValues(t, 5, transitions)
	}
}

// A killed run held several Leases. The next run waits for all of them at the same time.
func TestBeginTakesLocksOfADeadRunTogether(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	for _, manifest := range []string{"m", "n", "o"} {
		held(f, "tazuna-lock-"+manifest, "bob", "r0")
	}
	s := newStore(f)
	s.Expect("m", "n", "o", "p")
	w := beginWaiting(t, s)
	for w.step(t, pollEvery) {
	}
	require.NoError(t, w.err)
	at := s.Clock.Now()
	_ = begin(t, s, "n")
	assert.Equal(t, at, s.Clock.Now(), "its TTL passed during the wait for the first Lease")

	held(f, "tazuna-lock-o", "bob", "r1") // this holder is alive
	next := &waiting{clock: w.clock, done: make(chan struct{})}
	go func() {
		defer close(next.done)
		next.session, next.err = s.Begin(context.Background(), Address{Manifest: "o"}, "apply")
	}()
	<-next.done
	var locked *LockedError
	require.ErrorAs(t, next.err, &locked)
	_ = begin(t, s, "p")
}

// If the holder dies during the wait, the TTL counts from its last renewal.
func TestBeginCountsTheTTLFromTheLastChange(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	held(f, "tazuna-lock-m", "bob", "r0")
	s := newStore(f)
	s.Wait = time.Hour
	w := beginWaiting(t, s)
	for i := range 10 {
		require.True(t, w.step(t, pollEvery))
		held(f, "tazuna-lock-m", "bob", fmt.Sprintf("r%d", i))
	}
	last := s.Clock.Now()
	for w.step(t, pollEvery) {
	}
	require.NoError(t, w.err)
	assert.GreaterOrEqual(t, s.Clock.Now().Sub(last), lockTTL)
}

func TestBeginTakesAFreeLease(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	held(f, "tazuna-lock-m", "", "r")
	_ = begin(t, newStore(f), "m")
	assert.Equal(t, []string{
		"create Lease tazuna-lock-m", "get Lease tazuna-lock-m", "update Lease tazuna-lock-m", "get ConfigMap tazuna-state-m",
	}, f.requests())
}

func TestBeginIsCancelled(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	held(f, "tazuna-lock-m", "bob", "r")
	ctx, cancel := context.WithCancelCause(t.Context())
	s := newStore(f)
	s.OnWait = func(Lock) { cancel(errors.New("ctrl-c")) }
	_, err := s.Begin(ctx, Address{Manifest: "m"}, "apply")
	require.ErrorContains(t, err, "waiting for the lock")
	require.ErrorContains(t, err, "ctrl-c")
}

// Many runs start concurrently on a new cluster. Only one holds the lock at a time, and each gets
// it eventually.
func TestBeginRace(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t)
	var mu sync.Mutex
	inside, most := 0, 0
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			s := newStore(f)
			s.Identity.PID = i
			s.Rand = strings.NewReader(strings.Repeat(string(rune('a'+i)), 64))
			for {
				session, err := s.Begin(context.Background(), Address{Manifest: "m"}, "apply")
				var locked *LockedError
				if errors.As(err, &locked) {
					continue
				}
				if !assert.NoError(t, err) {
					return
				}
				mu.Lock()
				inside++
				most = max(most, inside)
				mu.Unlock()
				session.Applied(Entry{Key: Key{Manifest: "m", Version: "v1", Kind: "Namespace", Name: fmt.Sprint(i)}, ContentHash: hashA})
				assert.NoError(t, session.Save(context.Background(), true, Metadata{}))
				mu.Lock()
				inside--
				mu.Unlock()
				assert.NoError(t, session.End(context.Background()))
				return
			}
		})
		// Begin polls by the run's own clock, which this test doesn't advance. So each run starts after
		// the previous run has ended, or meets it at the first request.
		wg.Wait()
	}
	assert.Equal(t, 1, most)
	rec, err := newStore(f).Read(t.Context(), Address{Manifest: "m"})
	require.NoError(t, err)
	assert.Len(t, rec.Entries, 8, "no entry is lost")
}

// until polls until a condition holds.
func until(t *testing.T, what string, ok func() bool) {
	t.Helper()
	require.Eventually(t, ok, 10*time.Second, time.Millisecond, what)
}

func TestRenewal(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	s := newStore(f)
	clock := s.Clock.(*testingclock.FakeClock)
	session := begin(t, s, "m")
	for i := range 10 {
		before := f.get("Lease", "tazuna-lock-m").GetResourceVersion()
		until(t, "a timer", clock.HasWaiters)
		clock.Step(renewEvery)
		until(t, "a renewal", func() bool { return f.get("Lease", "tazuna-lock-m").GetResourceVersion() != before })
		until(t, "the answer", func() bool { return session.Alive() == nil })
		assert.Equal(t, testTime.Add(time.Duration(i+1)*renewEvery), readLock(Address{Manifest: "m"}, f.get("Lease", "tazuna-lock-m")).Renewed)
	}
	require.NoError(t, session.End(t.Context()))
	assert.False(t, clock.HasWaiters(), "no renewal runs in the background")
	require.NoError(t, session.End(t.Context()), "a second call has no effect")
}

// refuseLeases makes every renewal fail while it is on.
type refuseLeases struct {
	mu sync.Mutex
	on bool
}

func (r *refuseLeases) set(on bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.on = on
}

func (r *refuseLeases) before(_, kind, _ string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.on && kind == "Lease" {
		return apierrors.NewInternalError(errors.New("etcd is away"))
	}
	return nil
}

func TestAliveEndsAfterTwoThirdsOfTheTTL(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	refuse := &refuseLeases{}
	f.before = refuse.before
	s := newStore(f)
	clock := s.Clock.(*testingclock.FakeClock)
	session := begin(t, s, "m")
	refuse.set(true)
	for passed := time.Duration(0); passed < aliveFor; passed += retryEvery {
		require.NoError(t, session.Alive())
		until(t, "a timer", clock.HasWaiters)
		clock.Step(retryEvery)
	}
	require.NoError(t, session.Alive(), "less than two thirds of the TTL have passed")
	clock.Step(time.Millisecond)
	var lost *LostError
	require.ErrorAs(t, session.Alive(), &lost)
	assert.Empty(t, lost.By)
	assert.Equal(t, 20*time.Second, lost.Since.Round(time.Second))
	require.ErrorContains(t, session.Alive(), "was not renewed for 20s")
	require.ErrorAs(t, session.WriteAhead(t.Context(), []Key{mustKey(t, "m//v1/Namespace/a")}), &lost)
	session.Applied(entry(t, "m//v1/Namespace/a", hashA))
	require.ErrorAs(t, session.Save(t.Context(), true, Metadata{}), &lost)
	assert.Empty(t, f.names("ConfigMap"))

	refuse.set(false)
	require.NoError(t, session.Save(t.Context(), true, Metadata{}), "the run still holds the lock, so the outcome is recorded")
	require.NoError(t, session.Alive())
}

// When a laptop sleeps, the wall clock jumps and the monotonic clock stands still. Another run may
// have taken the lock meanwhile.
func TestAliveChecksTheWallClock(t *testing.T) {
	t.Parallel()
	l := &lease{manifest: "m", clock: testingclock.NewFakeClock(testTime), live: &unstructured.Unstructured{}}
	l.renewed = testTime.Add(-aliveFor - time.Second).Round(0)
	require.Error(t, l.alive())
	l.renewed = testTime.Add(-aliveFor)
	require.NoError(t, l.alive())
	l.renewed = testTime.Add(time.Hour)
	require.NoError(t, l.alive(), "a clock set back proves nothing")
}

func TestLostToAnotherHolder(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*fakeCluster)
		by     string
	}{
		"taken":   {func(f *fakeCluster) { held(f, "tazuna-lock-m", "bob@ci pid 1 apply", "r") }, "bob@ci pid 1 apply"},
		"removed": {func(f *fakeCluster) { f.remove("Lease", "tazuna-lock-m") }, "a user who unlocked it"},
		"freed":   {func(f *fakeCluster) { held(f, "tazuna-lock-m", "", "r") }, "a user who unlocked it"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFakeCluster(t).withNamespace()
			s := newStore(f)
			session := begin(t, s, "m")
			c.change(f)
			require.Error(t, session.lease.renew(t.Context(), always))
			var lost *LostError
			require.ErrorAs(t, session.Alive(), &lost)
			assert.Equal(t, c.by, lost.By)
			session.Applied(entry(t, "m//v1/Namespace/a", hashA))
			require.ErrorAs(t, session.Save(t.Context(), true, Metadata{}), &lost)
			require.ErrorAs(t, session.Delete(t.Context()), &lost)
			f.requests()
			require.NoError(t, session.End(t.Context()))
			assert.Empty(t, f.requests(), "another run's lock isn't changed")
		})
	}
}

// A lost response must not look like another run's write.
func TestLeaseAfterLostResponses(t *testing.T) {
	t.Parallel()
	gone := errors.New("connection reset")
	f := newFakeCluster(t).withNamespace()
	lose := func(verb string) {
		f.after = func(v, kind, _ string) error {
			if v == verb && kind == "Lease" {
				f.after = nil
				return gone
			}
			return nil
		}
	}
	// The server performed the create, and the client repeated it.
	s := newStore(f)
	lose("create")
	_, err := s.Begin(t.Context(), Address{Manifest: "m"}, "apply")
	require.ErrorIs(t, err, gone)
	f.remove("Lease", "tazuna-lock-m")

	session := begin(t, newStore(f), "m")
	lose("update")
	require.ErrorIs(t, session.lease.renew(t.Context(), always), gone)
	require.NoError(t, session.lease.renew(t.Context(), always), "the conflict is with this run's own write")
	require.NoError(t, session.Alive())

	lose("update")
	require.ErrorIs(t, session.lease.renew(t.Context(), always), gone)
	require.NoError(t, session.End(t.Context()))
	assert.Empty(t, f.names("Lease"), "the current version of the Lease is released")
}

// The client repeats a create whose response was lost, and gets AlreadyExists. The run must
// recognise its own Lease.
func TestLeaseCreatedTwice(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	f.after = func(verb, kind, name string) error {
		if verb == "create" && kind == "Lease" {
			f.after = nil
			return apierrors.NewAlreadyExists(resource(leases()), name)
		}
		return nil
	}
	session := begin(t, newStore(f), "m")
	require.NoError(t, session.Alive())
}

func TestUnlock(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	s := newStore(f)
	require.NoError(t, s.Unlock(t.Context(), Address{Manifest: "m"}, true), "nothing to do")
	held(f, "tazuna-lock-m", "bob", "r")
	require.NoError(t, s.Unlock(t.Context(), Address{Manifest: "m"}, true))
	assert.Empty(t, f.names("Lease"))
	_ = begin(t, s, "m")
	require.Error(t, s.Unlock(t.Context(), Address{Manifest: "M"}, true))
	f.before = func(_, _, name string) error {
		return apierrors.NewForbidden(resource(leases()), name, errors.New("no"))
	}
	err := s.Unlock(t.Context(), Address{Manifest: "m"}, true)
	require.ErrorContains(t, err, `unlocking manifest "m"`)
	assert.True(t, apierrors.IsForbidden(err))
	_, _, err = s.Holder(t.Context(), Address{Manifest: "m"})
	assert.True(t, apierrors.IsForbidden(err))
}

func TestUnlockRefusesALockThatIsRenewed(t *testing.T) {
	t.Parallel()
	for name, alive := range map[string]bool{"a run that is alive": true, "a run that is dead": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFakeCluster(t).withNamespace()
			s := newStore(f)
			held(f, "tazuna-lock-m", "bob", "first")
			reads := 0
			f.before = func(verb, _, _ string) error {
				if reads++; alive && verb == "get" && reads == 4 {
					held(f, "tazuna-lock-m", "bob", "second")
				}
				return nil
			}
			stop := ticking(s.Clock.(*testingclock.FakeClock), pollEvery)
			err := s.Unlock(t.Context(), Address{Manifest: "m"}, false)
			stop()
			if !alive {
				require.NoError(t, err)
				assert.Empty(t, f.names("Lease"))
				return
			}
			var locked *LockedError
			require.ErrorAs(t, err, &locked)
			assert.Equal(t, "bob", locked.Lock.Holder)
			assert.NotEmpty(t, f.names("Lease"))
		})
	}
}

func TestLeaseTTLOfOthers(t *testing.T) {
	t.Parallel()
	for seconds, want := range map[int64]time.Duration{
		0: lockTTL, 1: lockTTL, 30: lockTTL, 60: time.Minute, 1 << 40: 10 * time.Minute, -5: lockTTL,
	} {
		u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"leaseDurationSeconds": seconds}}}
		assert.Equal(t, want, leaseTTL(u), "%d", seconds)
	}
}

func TestBeginWithoutRights(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t)
	f.before = func(_, kind, name string) error {
		if kind == "Namespace" {
			return apierrors.NewForbidden(resource(namespaces()), name, errors.New("no"))
		}
		return nil
	}
	_, err := newStore(f).Begin(t.Context(), Address{Manifest: "m"}, "apply")
	require.ErrorContains(t, err, `Let an administrator create it once`)
	assert.True(t, apierrors.IsForbidden(err))
	_, err = newStore(f).Begin(t.Context(), Address{Manifest: "m.1"}, "apply")
	require.ErrorContains(t, err, "manifest name")
}

// A user who may not delete Leases leaves them without a holder, so other runs don't wait.
func TestEndWithoutTheRightToDelete(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	f.before = func(verb, kind, name string) error {
		if verb == "delete" && kind == "Lease" {
			return apierrors.NewForbidden(resource(leases()), name, errors.New("no"))
		}
		return nil
	}
	s, err := newStore(f).Begin(t.Context(), Address{Manifest: "m"}, "apply")
	require.NoError(t, err)
	require.NoError(t, s.End(t.Context()))
	assert.Empty(t, leaseHolder(f.get("Lease", "tazuna-lock-m")))
	_ = begin(t, newStore(f), "m")
}

func TestHolderNamesTheEnvironmentAndTheJob(t *testing.T) {
	who := Identity{User: "ci", Host: "runner", PID: 7, JobURL: "https://ci.example/7"}
	assert.Equal(t, "ci@runner pid 7 apply -e prod (job https://ci.example/7)", who.holder("apply", "prod"))
}
