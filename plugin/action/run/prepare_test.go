package run

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestRecordNotesAreHiddenBeforeFirstApply(t *testing.T) {
	rec := &state.Record{Notes: []string{"bodies are missing"}}
	require.Empty(t, relevantNotes(rec), "an empty record")
	rec.Entries = []state.Entry{{}}
	require.Empty(t, relevantNotes(rec), "a failed first run has applied nothing")
	rec.Entries = append(rec.Entries, state.Entry{ContentHash: "0a"})
	require.Equal(t, rec.Notes, relevantNotes(rec))
}
