package history

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestGoodRevisionThatIsLiveAgain(t *testing.T) {
	good := configMap("a", map[string]any{"v": "good"})
	bad := configMap("a", map[string]any{"v": "bad"})
	for name, c := range map[string]struct {
		result        Result
		written, left map[string]any
		isRestored    bool
	}{
		"rolled back":                     {RolledBack, bad, good, true},
		"an object wasn't rolled back":    {RolledBack, bad, bad, false},
		"rolled back, apart from a guard": {Failed, bad, good, true},
		"failed":                          {Failed, bad, bad, false},
		"failed with the same objects":    {Failed, good, good, false},
		"interrupted":                     {Interrupted, bad, good, false},
	} {
		w := newTestbed(t)
		w.apply(Done, good)
		w.apply(c.result, c.written)
		h := w.read()
		h.set(runStart(3), w.toEntries(c.left))
		_, isRestored := h.FindRestored()
		assert.Equal(t, c.isRestored, isRestored, name)
	}
}

func TestReplacementOutlivesItsRevision(t *testing.T) {
	w := newTestbed(t)
	w.options.MaxRevisions = 2
	body := configMap("a", nil)
	replaced := []object.Ref{object.RefOf(body)}
	w.apply(Done, body)
	_, err := w.run(Revision{Result: Failed, Settings: Settings{Replaced: replaced}}, body)
	require.NoError(t, err)
	w.apply(Failed, body)
	require.Equal(t, []string{"1 done", "3 failed"}, w.describe())
	assert.Equal(t, replaced, w.read().Revisions[1].Settings.Replaced)
}

func TestRejectedRunsLeaveGoodRevisionsInTheHistory(t *testing.T) {
	w := newTestbed(t)
	w.options.MaxRevisions = 3
	first := configMap("a", map[string]any{"v": "first"})
	w.apply(Done, first)
	w.apply(Done, configMap("a", map[string]any{"v": "second"}))
	for range 3 {
		writer, err := Open(t.Context(), w.server, w, w.options)
		require.NoError(t, err)
		require.NoError(t, writer.Reject(t.Context(), Revision{}, 1))
	}
	require.Equal(t, []string{"1 done", "2 done", "5 failed"}, w.describe())
	assert.Equal(t, []map[string]any{first}, w.bodies(1))
}
