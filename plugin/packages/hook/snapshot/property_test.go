package snapshot

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

// After any sequence of changes, the snapshot of a tracker equals a new snapshot of the same
// objects. The reported changes lead to the same result.
func TestTrackerMatchesFreshSnapshot(t *testing.T) {
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 7))
		k := bound(t, `, jqFilter: ".data.num", labelSelector: {matchLabels: {pick: "yes"}}`)
		tracker := NewTracker(k)
		world := map[object.Ref]map[string]any{}
		received := map[string]any{}
		for range 60 {
			step(t, random, tracker, world, received)
		}
		var bodies []map[string]any
		for _, body := range world {
			bodies = append(bodies, body)
		}
		fresh, err := Take(t.Context(), k, bodies)
		require.NoError(t, err)
		tracked, err := tracker.Snapshot()
		require.NoError(t, err)
		require.Equal(t, fresh, tracked, "seed %d", seed)
		require.Len(t, received, len(fresh), "seed %d", seed)
		for _, e := range fresh {
			require.Equal(t, e.Result, received[e.Ref.Name], "seed %d: %s", seed, e.Ref)
		}
		counts := tracker.Counts()
		require.Equal(t, len(fresh), counts.Added-counts.Deleted)
	}
}

// step changes one object, and passes the change to the tracker as an event or as a list.
func step(t *testing.T, random *rand.Rand, tracker *Tracker, world map[object.Ref]map[string]any, received map[string]any) {
	t.Helper()
	body := configMap(t, "ns", fmt.Sprint("o", random.IntN(5)), fmt.Sprintf(`,"data":{"num":%d}`, random.IntN(3)))
	if random.IntN(4) > 0 {
		body["metadata"].(map[string]any)["labels"] = map[string]any{"pick": "yes"}
	}
	ref := object.RefOf(body)
	switch random.IntN(5) {
	case 0:
		delete(world, ref)
		receive(t, received, tracker.Remove(ref))
	case 1:
		world[ref] = body
		var bodies []map[string]any
		for _, one := range world {
			bodies = append(bodies, one)
		}
		changes, err := tracker.Reset(t.Context(), bodies)
		require.NoError(t, err)
		for _, change := range changes {
			receive(t, received, &change)
		}
	default:
		world[ref] = body
		receive(t, received, set(t, tracker, body))
	}
}

// receive updates the state of a listener that gets only changes. It fails if a change contradicts
// the earlier ones.
func receive(t *testing.T, received map[string]any, change *Change) {
	t.Helper()
	if change == nil {
		return
	}
	name := change.Entry.Ref.Name
	last, known := received[name]
	switch change.Event {
	case binding.Added:
		require.False(t, known, name)
	case binding.Modified:
		require.True(t, known, name)
		require.NotEqual(t, last, change.Entry.Result, name)
	case binding.Deleted:
		require.True(t, known, name)
		delete(received, name)
		return
	}
	received[name] = change.Entry.Result
}
