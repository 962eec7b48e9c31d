package state

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// beginFrozen returns a session of a record with one entry. The mark was set after it had begun.
func beginFrozen(t *testing.T, f *fakeCluster) (*Session, func() *Record) {
	t.Helper()
	store := newStore(f)
	read := func() *Record {
		rec, err := store.Read(t.Context(), Address{Manifest: "m"})
		require.NoError(t, err)
		return rec
	}
	first := begin(t, store, "m")
	first.Applied(entry(t, "m//v1/ConfigMap/n/a", hashA))
	require.NoError(t, first.Save(t.Context(), true, Metadata{}))
	s := begin2(t, first, store, "m")
	require.NoError(t, store.SetFreeze(t.Context(), read(), &Freeze{Message: "incident"}))
	return s, read
}

func TestRunKeepsAMarkThatWasSetMeanwhile(t *testing.T) {
	s, read := beginFrozen(t, newFakeCluster(t).withNamespace())
	s.Applied(entry(t, "m//v1/ConfigMap/n/c", hashA))
	require.NoError(t, s.Save(t.Context(), true, Metadata{}))
	assert.Len(t, read().Entries, 2)
	require.NotNil(t, read().Freeze)
	assert.Equal(t, "incident", read().Freeze.Message)
}

func TestRecordWithANewMarkIsNotDeleted(t *testing.T) {
	s, read := beginFrozen(t, newFakeCluster(t).withNamespace())
	s.Removed(mustKey(t, "m//v1/ConfigMap/n/a"))
	require.ErrorIs(t, s.Delete(t.Context()), ErrFrozen)
	assert.NotNil(t, read().Freeze)
}

func TestMarkHidesNoOtherChangeOfTheRecord(t *testing.T) {
	f := newFakeCluster(t).withNamespace()
	s, _ := beginFrozen(t, f)
	edited := f.get("ConfigMap", StateName("m")).DeepCopy()
	edited.Object["data"].(map[string]any)["theirs"] = "1"
	f.put(edited.Object)
	s.Applied(entry(t, "m//v1/ConfigMap/n/c", hashA))
	var moved *MovedError
	assert.ErrorAs(t, s.Save(t.Context(), true, Metadata{}), &moved)
}
