package state

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestRenderingsAreRecordedWithTheBodies(t *testing.T) {
	f := newFakeCluster(t).withNamespace()
	store := newStore(f)
	apply := func(renderings []Rendering) *Record {
		session := begin(t, store, "m")
		session.Describe(RunInfo{Renderings: renderings})
		session.Applied(entry(t, "m//v1/ConfigMap/ns/a", hashA))
		require.NoError(t, session.Save(t.Context(), true, Metadata{}))
		require.NoError(t, session.End(t.Context()))
		rec, err := store.Read(t.Context(), Address{Manifest: "m"})
		require.NoError(t, err)
		return rec
	}
	first := []Rendering{{Release: "web", Namespace: "shop", Revision: 1, Inputs: "a"}}
	assert.Equal(t, first, apply(first).Renderings)
	assert.Equal(t, first, apply(nil).Renderings, "a run without charts keeps them")
	second := []Rendering{{Release: "web", Namespace: "shop", Revision: 2, Inputs: "b"}}
	rec := apply(second)
	last, ok := rec.Rendering("web", "shop")
	assert.True(t, ok)
	assert.Equal(t, second[0], last)
	_, ok = rec.Rendering("web", "other")
	assert.False(t, ok)

	// An older version writes the Secret without this key.
	u := f.get("Secret", BodiesName("m"))
	unstructured.RemoveNestedField(u.Object, "data", renderingsDataKey)
	f.put(u.Object)
	rec, err := store.Read(t.Context(), Address{Manifest: "m"})
	require.NoError(t, err)
	assert.Empty(t, rec.Renderings)
	assert.True(t, rec.BodiesKnown)
	assert.Empty(t, rec.Damaged)
	assert.Empty(t, rec.Notes)
}

func TestHooksAreRecordedOnlyByASuccessfulRun(t *testing.T) {
	store := newStore(newFakeCluster(t).withNamespace())
	save := func(hash string, final bool) *HookHashes {
		session := begin(t, store, "m")
		session.Describe(RunInfo{Renderings: []Rendering{{Release: "web", Revision: 1, Hooks: &HookHashes{Hashes: []string{hash}}}}})
		if !final {
			session.Failed()
		}
		require.NoError(t, session.Save(t.Context(), final, Metadata{}))
		require.NoError(t, session.End(t.Context()))
		rec, err := store.Read(t.Context(), Address{Manifest: "m"})
		require.NoError(t, err)
		require.Len(t, rec.Renderings, 1, "a record without entries has renderings too")
		return rec.Renderings[0].Hooks
	}
	assert.Equal(t, []string{"a"}, save("a", true).Hashes)
	assert.Equal(t, []string{"a"}, save("b", false).Hashes)
	assert.Equal(t, []string{"b"}, save("b", true).Hashes)
}
