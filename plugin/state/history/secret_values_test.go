package history

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSecretValuesReachBackToTheLastCompleteSuccess(t *testing.T) {
	done := Revision{Result: Done}
	failed := Revision{Result: Failed}
	failedElsewhere := Revision{Result: Done, Settings: Settings{FailedWith: []string{"web"}}}
	failedRollback := Revision{Result: Failed, RollbackFrom: 2, RollbackTo: 1}
	failedHelmRelease := Revision{Result: Failed, Imported: "Helm release shop/api, revision 3"}
	for name, c := range map[string]struct {
		revisions []Revision
		// kept begins with the revision whose values a full Secret drops last.
		kept []int
	}{
		"all runs succeed":        {[]Revision{done, done, done}, []int{3, 2}},
		"the manifest fails":      {[]Revision{done, done, done, failed, failed}, []int{3, 2}},
		"another manifest fails":  {[]Revision{done, done, failedElsewhere, failedElsewhere}, []int{2, 4, 3}},
		"both fail in turn":       {[]Revision{done, failedElsewhere, failed, failedElsewhere, {Result: Running}}, []int{1, 4, 2}},
		"a run succeeds again":    {[]Revision{done, failedElsewhere, failedElsewhere, done}, []int{4, 3}},
		"a rollback left the run": {[]Revision{done, done, failedRollback, failedElsewhere, failedElsewhere}, []int{1, 5, 4, 2}},
		"a takeover fails":        {[]Revision{failedHelmRelease, failedElsewhere, failedElsewhere}, []int{1, 3, 2}},
	} {
		h := &History{}
		for i, r := range c.revisions {
			r.Number = i + 1
			h.Revisions = append(h.Revisions, r)
			h.versions = h.versions.set(runEnd(r.Number), []version{{contentID: contentID{Key: "a", Hash: strconv.Itoa(i)}}})
		}
		var kept []int
		for _, r := range h.listRestorableRevisions() {
			kept = append(kept, r.Number)
		}
		assert.Equal(t, c.kept, kept, name)
	}
}

func TestRevisionsWithTheSameObjectsCountAsOne(t *testing.T) {
	w := newTestbed(t)
	w.apply(Done, configMap("a", map[string]any{"size": "1"}))
	w.apply(Done, configMap("a", map[string]any{"size": "2"}))
	overwriting := Revision{Result: Done, Counts: Counts{Updated: 1}, Settings: Settings{Overwritten: map[string][]string{"shop": {"0f3a"}}}}
	for _, r := range []Revision{overwriting, {Result: Done, Counts: Counts{Updated: 1}}} {
		_, err := w.run(r, configMap("a", map[string]any{"size": "2"}))
		require.NoError(t, err)
	}
	assert.Len(t, w.read().listRestorableRevisions(), 4)

	w.apply(Done, configMap("a", map[string]any{"size": "3"}))
	assert.Equal(t, overwriting.Settings.Overwritten, w.read().ListOverwritten(), "the run after it has changed no object")
	w.apply(Done, configMap("a", map[string]any{"size": "4"}))
	assert.Len(t, w.read().listRestorableRevisions(), 2)
	assert.Empty(t, w.read().ListOverwritten())
}
