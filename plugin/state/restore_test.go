package state

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The ConfigMap is lost. The Secret still lists one of the objects, by its uid. The others may be
// copies.
func TestRestoredEntriesAreConfirmedByTheBodies(t *testing.T) {
	f := newFakeCluster(t).withNamespace()
	s := begin(t, newStore(f), "m")
	known := entry(t, "m//v1/ConfigMap/x/known", strings.Repeat("a", 64))
	s.Applied(known)
	s.Applied(entry(t, "m//v1/ConfigMap/x/other", strings.Repeat("b", 64)))
	require.NoError(t, s.Save(t.Context(), true, Metadata{}))
	require.NoError(t, s.End(t.Context()))
	f.remove("ConfigMap", StateName("m"))

	s = begin(t, newStore(f), "m")
	other, copied := mustKey(t, "m//v1/ConfigMap/x/other"), mustKey(t, "m//v1/ConfigMap/copy/known")
	unconfirmed, err := s.Restore(t.Context(), []Found{{known.Key, known.UID}, {other, "recreated"}, {copied, "of-the-copy"}})
	require.NoError(t, err)
	assert.Equal(t, []Key{other, copied}, unconfirmed)
	require.NoError(t, s.Save(t.Context(), true, Metadata{}))

	found := func() map[string]bool {
		rec, err := newStore(f).Read(t.Context(), Address{Manifest: "m"})
		require.NoError(t, err)
		out := map[string]bool{}
		for _, e := range rec.Entries {
			out[e.Key.Namespace+"/"+e.Key.Name] = e.FoundByLabel
		}
		return out
	}
	assert.Equal(t, map[string]bool{"x/known": false, "x/other": true, "copy/known": true}, found())

	// An apply confirms an entry.
	s.Applied(entry(t, "m//v1/ConfigMap/x/other", strings.Repeat("c", 64)))
	require.NoError(t, s.Save(t.Context(), true, Metadata{}))
	assert.Equal(t, map[string]bool{"x/known": false, "x/other": false, "copy/known": true}, found())
}

// The original tool records cluster-scoped objects with its default namespace, and deletes objects
// that are recorded with another key.
func TestKeysOfTheOriginalToolStay(t *testing.T) {
	d, _ := newDraft("m", nil)
	d.finish(mustKey(t, "m//v1/Namespace/blue/blue"), "old")
	assert.Equal(t, mustKey(t, "m//v1/Namespace/blue/blue"), d.finish(mustKey(t, "m//v1/Namespace/blue"), "new"))
	require.Len(t, d.entries(), 1)
	assert.Equal(t, "new", d.entries()[0].ContentHash)
	assert.Equal(t, mustKey(t, "m//v1/Namespace/green"), d.finish(mustKey(t, "m//v1/Namespace/green"), "new"))
}
