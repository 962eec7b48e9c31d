package state

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func planRecords(names []string) (planned []PlannedRecord) {
	for _, name := range names {
		planned = append(planned, PlannedRecord{Record: &Record{Manifest: name}})
	}
	return planned
}

func beginRun(t *testing.T, store *Store, names []string) []*Session {
	t.Helper()
	sessions, err := store.BeginRun(t.Context(), planRecords(names), "apply")
	require.NoError(t, err)
	t.Cleanup(func() {
		for _, s := range sessions {
			s.lease.stop()
		}
	})
	return sessions
}

// distantCluster delays the creations, by a time for each name.
type distantCluster struct {
	Client
	delays map[string]time.Duration
}

func (c distantCluster) Create(
	ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions,
) (*unstructured.Unstructured, error) {
	time.Sleep(c.delays[object.RefOf(body).Name])
	return c.Client.Create(ctx, m, body, o)
}

// lockingRun works for a minute under its locks. An old one takes them one after the other.
type lockingRun struct {
	store *Store
	names []string
	isOld bool
}

func (r lockingRun) lock(ctx context.Context) (sessions []*Session, err error) {
	if !r.isOld {
		return r.store.BeginRun(ctx, planRecords(r.names), "apply")
	}
	for _, name := range r.names {
		session, err := r.store.Begin(ctx, Address{Manifest: name}, "apply")
		if err != nil {
			return sessions, err
		}
		sessions = append(sessions, session)
	}
	return sessions, nil
}

func (r lockingRun) work(t *testing.T) error {
	t.Helper()
	sessions, err := r.lock(t.Context())
	if err == nil {
		time.Sleep(time.Minute)
	}
	for _, s := range sessions {
		assert.NoError(t, s.Alive())
		assert.NoError(t, s.End(t.Context()))
	}
	return err
}

func newLockingRuns(f *fakeCluster, seed uint64, wait time.Duration) (runs []lockingRun) {
	random := rand.New(rand.NewPCG(seed, 0))
	for i := range 3 {
		client := distantCluster{Client: f, delays: map[string]time.Duration{}}
		run := lockingRun{store: &Store{Client: client, Wait: wait}, isOld: i == 0}
		for _, name := range strings.Split("abcdefgh", "") {
			if random.IntN(2) == 0 || name == "h" {
				run.names = append(run.names, name)
				client.delays[LockName(name)] = time.Duration(random.IntN(100)) * time.Millisecond
			}
		}
		runs = append(runs, run)
	}
	return runs
}

func TestRunsWithOverlappingLocksDoNotBlockEachOther(t *testing.T) {
	for wait, winners := range map[time.Duration]int{0: 1, time.Hour: 3} {
		for seed := range uint64(40) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakeCluster(t).withNamespace()
				errs := cluster.TryEach(newLockingRuns(f, seed, wait), func(_ int, r lockingRun) error { return r.work(t) })
				assert.Len(t, slices.DeleteFunc(errs, func(err error) bool { return err != nil }), winners, "seed %d", seed)
				assert.Empty(t, f.names("Lease"), "seed %d", seed)
			})
		}
	}
}

func TestFreeLocksTakeTwoRoundTrips(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := distantCluster{Client: newFakeCluster(t).withNamespace(), delays: map[string]time.Duration{}}
		names := strings.Split("abcdefghijkl", "")
		for _, name := range names {
			client.delays[LockName(name)] = time.Second
		}
		start := time.Now()
		beginRun(t, &Store{Client: client}, names)
		assert.Equal(t, 2*time.Second, time.Since(start))
	})
}

func TestLockThatWasGivenBackWithoutADeletionGetsItsHolderAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakeCluster(t).withNamespace()
		f.before = func(verb, _, name string) error {
			if verb == "delete" {
				return apierrors.NewForbidden(resource(leases()), name, errors.New("no right"))
			}
			return nil
		}
		other := beginRun(t, &Store{Client: f}, []string{"b"})[0]
		time.AfterFunc(time.Second, func() {
			assert.Empty(t, leaseHolder(f.get("Lease", LockName("c"))))
			assert.NoError(t, other.End(t.Context()))
		})
		beginRun(t, &Store{Client: f}, []string{"a", "b", "c"})
		assert.NotEmpty(t, leaseHolder(f.get("Lease", LockName("c"))))
	})
}
