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
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// playRuns returns the histories after runs, which commas separate. Each word is a changed manifest. It ends with "!"
// if the manifest has failed, and with "<" for a rollback to revision 1. "+Kind" before that creates an object.
func playRuns(runs string, isOlderVersion bool) Series {
	s := Series{}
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
			s := playRuns(runs, isOlderVersion)
			names := slices.Collect(maps.Keys(s))
			assert.True(t, s.HasLastRunFailed(names), runs)
			got := map[string]int{}
			for _, name := range slice.Filter(names, s.Has) {
				start, err := s.FindStart(name)
				require.NoError(t, err, runs)
				got[name] = start.Number
			}
			assert.Equal(t, want, got, runs)
		}
	}
}

func TestGoodRunEndsTheSeries(t *testing.T) {
	for _, runs := range []string{"api db, api db", "api db, api db!, db", "api db web, api db web!, web"} {
		assert.False(t, playRuns(runs, false).HasLastRunFailed([]string{"api", "db"}), runs)
	}
}

func TestDroppedStartIsRefused(t *testing.T) {
	s := playRuns("api web, api web!, api web!", false)
	s["api"].Revisions = s["api"].Revisions[1:]
	_, err := s.FindStart("api")
	require.ErrorIs(t, err, ErrRevisionGone)
	assert.Empty(t, s.Advise([]string{"web"}, nil).Manifests)

	s = playRuns("api web, api web!, web, api web!", false)
	all := s["api"].Revisions
	all[2].Settings.DroppedSince = all[1].Time
	s["api"].Revisions = slices.Delete(all, 1, 2)
	_, err = s.FindStart("api")
	assert.ErrorIs(t, err, ErrRevisionGone)
}

func TestAdviceUndoesTheSeries(t *testing.T) {
	for runs, want := range map[string]string{
		"api web, api web!, web!":                         "api web",
		"api web, api!, web!":                             "web",
		"api web!, api web!":                              "",
		"api, api web!, api web!":                         "api --to 1",
		"api web, api+Service web!, web!":                 "api web --prune",
		"api web, api+Service web+PersistentVolumeClaim!": "api web",
		"api web, api+Service, api web!":                  "api web",
	} {
		advice := playRuns(runs, false).Advise([]string{"web"}, nil)
		assert.Equal(t, want, strings.Join(slices.Concat(advice.Manifests, advice.Flags), " "), runs)
	}
}

func TestAdviceNamesTheTimeAndObjectsOfUnknownOrigin(t *testing.T) {
	advice := playRuns("web, web+Service!", true).Advise([]string{"web"}, nil)
	assert.Empty(t, advice.Flags)
	require.Len(t, advice.Notes, 2)
	assert.Contains(t, advice.Notes[0], "1970-01-01 01:00Z")
	assert.Contains(t, advice.Notes[1], "Service new")
}
