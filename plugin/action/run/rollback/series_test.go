package rollback

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// playRuns returns the histories after runs, which commas separate. Each word is a changed manifest. It ends with "!"
// if the manifest has failed, and with "<" for a rollback to revision 1. "+Kind" before that creates an object.
func playRuns(runs string, isOlderVersion bool) Histories {
	s := Histories{}
	entries := map[string][]state.Entry{}
	for i, run := range strings.Split(runs, ",") {
		for _, word := range strings.Fields(run) {
			name, kind, _ := strings.Cut(strings.TrimRight(word, "!<"), "+")
			if s[name] == nil {
				s[name] = history.NewInMemory(state.Address{Manifest: name}, nil)
				entries[name] = []state.Entry{{Key: state.Key{Manifest: name, Version: "v1", Kind: "ConfigMap", Name: name}}}
			}
			r := history.Revision{Time: time.Unix(int64(i+1)*3600, 0), Result: history.Done}
			if strings.HasSuffix(word, "!") {
				r.Result = history.Failed
			}
			if strings.HasSuffix(word, "<") {
				r.RollbackTo = 1
			}
			if strings.Contains(run, "!") && !isOlderVersion {
				r.Settings.FailedWith = sets.List(sets.New(regexp.MustCompile(`\b[a-z]+`).FindAllString(run, -1)...).Delete(name))
			}
			if kind != "" {
				key := state.Key{Manifest: name, Version: "v1", Kind: kind, Name: "new"}
				entries[name] = append(entries[name], state.Entry{Key: key, ContentHash: "new"})
				if !isOlderVersion {
					r.Settings.Unfinished.Created = []object.Ref{key.Ref()}
				}
			}
			entries[name][0].ContentHash = strconv.Itoa(i)
			s[name].Append(r, entries[name])
		}
	}
	return s
}

func TestManifestsReturnToTheStartOfTheSeries(t *testing.T) {
	for runs, want := range map[string]map[string]int{
		"api web, api web!, api web!":            {"api": 1, "web": 1},
		"api web, api web!, web!":                {"api": 1, "web": 1},
		"api db web, db, api web!":               {"api": 1, "web": 1},
		"api db web, api web!, db, web!":         {"api": 1, "web": 1},
		"api db web, api db web!, db, api web!":  {"api": 1, "web": 1},
		"api web, api web!, web, api web!":       {"api": 2, "web": 3},
		"api db web, api web!, web, api db!":     {"api": 2, "db": 1},
		"api db web, api db web!, api, api web!": {"api": 3, "web": 1},
		"api web, api web!, web<":                {"api": 1},
		"api db web, db, api web!, api< web<":    {},
	} {
		for _, isOlderVersion := range []bool{false, true} {
			histories := playRuns(runs, isOlderVersion)
			s := NewSeries(histories)
			names := slices.Collect(maps.Keys(histories))
			assert.True(t, s.HasLastRunFailed(names), runs)
			assert.Equal(t, len(want) > 0, s.HasFailedIn(names), runs)
			assert.Equal(t, want, findStarts(t, s, names), runs)
		}
	}
}

func findStarts(t *testing.T, s *Series, names []string) map[string]int {
	t.Helper()
	starts := map[string]int{}
	for _, name := range slice.Filter(names, s.Has) {
		start, err := s.FindStart(name)
		require.NoError(t, err)
		starts[name] = start.Number
	}
	return starts
}

func formatCommands(commands []Command) string {
	var lines []string
	for _, c := range commands {
		lines = append(lines, strings.Join(slices.Concat(c.Manifests, c.Flags), " "))
	}
	return strings.Join(lines, "; ")
}

func adviseForWeb(histories Histories) Advice {
	return NewSeries(histories).Advise([]string{"web"}, nil, func([]string) bool { return true })
}

func TestOnlyTheLastRunIsUndoneIfNoNamedManifestHasFailed(t *testing.T) {
	names := []string{"api", "db"}
	for runs, want := range map[string]struct {
		starts  map[string]int
		further string
	}{
		"api db web, api db web!":                            {map[string]int{"api": 1, "db": 1}, ""},
		"api db web, api db web!, api db web!, api db web!":  {map[string]int{"api": 3, "db": 3}, "api --to 1; db --to 1"},
		"api db web, api db web!, api web!":                  {map[string]int{"api": 2}, "api --to 1; db --to 1"},
		"api db web, api db! web!, api db web!, api db web!": {map[string]int{"api": 3, "db": 3}, "api --to 1; db --to 1"},
		"api db web, db!, db<, api web!, api web!":           {map[string]int{"api": 2}, "api --to 1"},
	} {
		for _, isOlderVersion := range []bool{false, true} {
			s := NewSeries(playRuns(runs, isOlderVersion))
			assert.False(t, s.HasFailedIn(names), runs)
			assert.Equal(t, []string{"web"}, s.ListFailed(names), runs)
			assert.Equal(t, want.starts, findStarts(t, s.LimitToLastRun(names), names), runs)
			assert.Equal(t, want.further, formatCommands(s.ListFurtherCommands(names)), runs)
		}
	}
}

func TestSeparateCommandsNameTheirRevisions(t *testing.T) {
	s := NewSeries(playRuns("api web, api web!, api web!", false))
	advice := s.Advise([]string{"web"}, nil, func([]string) bool { return false })
	assert.Equal(t, "api --to 1; web --to 1", formatCommands(advice.Commands))
}

func TestGoodRunEndsTheSeries(t *testing.T) {
	for _, runs := range []string{"api db, api db", "api db, api db!, db", "api db web, api db web!, web"} {
		assert.False(t, NewSeries(playRuns(runs, false)).HasLastRunFailed([]string{"api", "db"}), runs)
	}
}

func TestDroppedStartIsRefused(t *testing.T) {
	s := playRuns("api web, api web!, api web!", false)
	s["api"].Revisions = s["api"].Revisions[1:]
	_, err := NewSeries(s).FindStart("api")
	require.ErrorIs(t, err, ErrRevisionGone)
	assert.Empty(t, adviseForWeb(s).Commands)

	s = playRuns("api web, api web!, web, api web!", false)
	all := s["api"].Revisions
	all[2].Settings.DroppedSince = all[1].Time
	s["api"].Revisions = slices.Delete(all, 1, 2)
	_, err = NewSeries(s).FindStart("api")
	assert.ErrorIs(t, err, ErrRevisionGone)
}

func TestAdviceUndoesTheSeries(t *testing.T) {
	for runs, want := range map[string]string{
		"api web, api web!, web!":                         "api web",
		"api web, api!, web!":                             "web",
		"api web!, api web!":                              "",
		"api db, api db web!, api db web!":                "api --to 1; db --to 1",
		"api, api web!, api web!":                         "api --to 1",
		"api web, api+Service web!, web!":                 "api web --prune",
		"api web, api+Service web+PersistentVolumeClaim!": "api web",
		"api web, api+Service, api web!":                  "api web",
	} {
		assert.Equal(t, want, formatCommands(adviseForWeb(playRuns(runs, false)).Commands), runs)
	}
}

func TestAdviceNamesTheTimeAndObjectsOfUnknownOrigin(t *testing.T) {
	advice := adviseForWeb(playRuns("web, web+Service!", true))
	assert.Equal(t, "web", formatCommands(advice.Commands))
	require.Len(t, advice.Notes, 2)
	assert.Contains(t, advice.Notes[0], "1970-01-01 01:00Z")
	assert.Contains(t, advice.Notes[1], "Service new")
}
