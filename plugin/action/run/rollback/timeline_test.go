package rollback

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// timeline reads revisions such as "done failed done>1". The last one is a rollback to revision 1.
// The files of a revision have its number as their digest.
func timeline(text string) Timeline {
	var out Timeline
	for i, word := range strings.Fields(text) {
		result, to, isRollback := strings.Cut(word, ">")
		r := history.Revision{Number: i + 1, Result: history.Result(result), FilesDigest: strconv.Itoa(i + 1)}
		if isRollback {
			r.RollbackTo, _ = strconv.Atoi(to)
			r.RollbackFrom, r.FilesDigest = i, out[r.RollbackTo-1].FilesDigest
		}
		out = append(out, r)
	}
	return out
}

func TestDefaultDestination(t *testing.T) {
	for revisions, want := range map[string]int{
		"done done done":                 2,
		"done done failed":               2,
		"done failed interrupted failed": 1,
		"done partial failed":            2,
		"done done rolled-back":          2,
		"done done done>1 failed":        3,
		"done done failed>1 failed":      1,
		"done done done interrupted>1":   1,
		"done done done failed>1":        1,
		"done done failed>2 failed":      2,
	} {
		got, err := timeline(revisions).ListDestinations(sameReleases{})
		require.NoError(t, err, revisions)
		assert.Equal(t, want, got[0], revisions)
	}
	for revisions, want := range map[string]string{
		"":                      "no earlier revision",
		"failed":                "no earlier revision",
		"failed failed done":    "use --to",
		"done done done done>2": "revision 4 is already a rollback to revision 2: use --to",
	} {
		_, err := timeline(revisions).ListDestinations(sameReleases{})
		assert.ErrorContains(t, err, want, revisions)
	}
}

func TestOnlyAGoodRevisionHasFurtherDestinations(t *testing.T) {
	for revisions, want := range map[string][]int{
		"done done done":        {2, 1},
		"done done failed":      {2},
		"done done interrupted": {2},
		"done done rolled-back": {2},
		"done done running":     {2},
	} {
		got, err := timeline(revisions).ListDestinations(sameReleases{})
		require.NoError(t, err, revisions)
		assert.Equal(t, want, got, revisions)
	}
}

func TestFindRolledBack(t *testing.T) {
	for _, c := range []struct {
		revisions, files string
		want             int
	}{
		{"done failed done>1", "2", 2},
		{"done done done done>1", "2", 2},
		{"done done done done>2 done>1", "3", 3},
		{"done failed done>1", "1", 0},
		{"done failed done>1", "new", 0},
		{"done done done done>2", "1", 0},
		{"done failed done>1 done", "2", 0},
		{"done done done>1 done>2", "2", 0},
		{"", "", 0},
	} {
		got, ok := timeline(c.revisions).FindRolledBack(c.files)
		assert.Equal(t, c.want, got.Number, c)
		assert.Equal(t, c.want > 0, ok, c)
	}
}

// sameReleases has the revisions that count as one.
type sameReleases []int

func (sameReleases) HasRun(r history.Revision) bool { return r.IsGood() }

func (s sameReleases) HaveSameRelease(a, b history.Revision) bool {
	return slices.Contains(s, a.Number) && slices.Contains(s, b.Number)
}

func TestRevisionsOfOneReleaseCountAsOne(t *testing.T) {
	for _, c := range []struct {
		revisions string
		same      sameReleases
		want      int
	}{
		{"done done done", sameReleases{2, 3}, 1},
		{"done done failed done", sameReleases{2, 4}, 1},
		{"done done done", sameReleases{1, 3}, 2},
		{"done done done", sameReleases{1, 2, 3}, 2},
		{"done done failed", sameReleases{2, 3}, 2},
	} {
		got, err := timeline(c.revisions).ListDestinations(c.same)
		require.NoError(t, err)
		assert.Equal(t, c.want, got[0], "%v", c)
	}
}
