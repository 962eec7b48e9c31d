package state

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReplaceOverridesKeepsTheRunOfTheObjects(t *testing.T) {
	hashes := &OverrideHashes{KeyID: "k", Hashes: map[string]map[string]string{"--set a": {"a": "1"}}}
	for _, result := range []string{ResultDone, ResultPartial, ResultFailed, ResultUndone} {
		t.Run(result, func(t *testing.T) {
			store := newStore(newFakeCluster(t).withNamespace())
			session := begin(t, store, "m")
			session.Describe(RunInfo{Result: result, Renderings: []Rendering{{Release: "web", Revision: 2, Inputs: "a", Overrides: hashes}}})
			session.SetOrigin(Origin{Revision: 2, Overrides: []string{"--set a", "--var b"}})
			session.Applied(entry(t, "m//v1/ConfigMap/ns/a", hashA))
			require.NoError(t, session.Save(t.Context(), true, Metadata{}))
			require.NoError(t, session.End(t.Context()))

			session = begin(t, store, "m")
			session.ReplaceOverrides(Origin{Overrides: []string{"--var b"}}, []Rendering{{Release: "web", Revision: 3, Inputs: "b"}})
			require.NoError(t, session.Save(t.Context(), true, session.Record().Metadata))
			require.NoError(t, session.End(t.Context()))

			rec, err := store.Read(t.Context(), Address{Manifest: "m"})
			require.NoError(t, err)
			assert.Equal(t, []string{"--var b"}, rec.LastRun.Overrides)
			assert.Equal(t, []Rendering{{Release: "web", Revision: 2, Inputs: "a"}}, rec.Renderings)
			assert.Equal(t, result, rec.LastRun.Result)
			assert.Equal(t, result == ResultDone, rec.LastRun.RecordOnly)
			assert.Equal(t, 2, rec.LastRun.Effective().Revision)
		})
	}
}
