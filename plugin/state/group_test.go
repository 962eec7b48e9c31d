package state

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// parseEntries reads words such as "a/web:prod,staging": namespace, name and environments.
func parseEntries(text string) (all []Entry) {
	for word := range strings.FieldsSeq(text) {
		path, environments, _ := strings.Cut(word, ":")
		namespace, name, _ := strings.Cut(path, "/")
		key := Key{Manifest: "m", Version: "v1", Kind: "Pod", Namespace: namespace, Name: name}
		all = append(all, Entry{Key: key, ContentHash: hashA, UID: name, environments: strings.Fields(strings.ReplaceAll(environments, ",", " "))})
	}
	return all
}

// putFormat3 stores entries as format 3 did. runs are the environments of the runs, the oldest first.
func putFormat3(t *testing.T, entries string, runs ...string) *Store {
	t.Helper()
	f, data, last := newFakeCluster(t).withNamespace(), map[string]any{}, Run{}
	for _, e := range parseEntries(entries) {
		data[e.Key.DataKey()] = entryValue(hashA)
	}
	for i, environment := range runs {
		last = Run{Time: time.Unix(1, 0), Result: ResultDone, Origin: Origin{Environment: environment, Revision: i + 1}, Earlier: last.listRuns()[:i]}
	}
	f.put(configMapBody(StateName("m"), map[string]any{AnnotationLastRun: last.encode()}, data))
	packed, _, err := encodeBodies(parseEntries(entries), bodiesLimit)
	require.NoError(t, err)
	f.put((&Session{store: &Store{}, draft: &draft{manifest: "m"}}).renderPart(0, 1, packed[0], nil, nil))
	return newStore(f)
}

func find(t *testing.T, s *Store, manifest, environment string) *Record {
	t.Helper()
	rec, err := s.NewReader().Find(t.Context(), manifest, environment)
	require.NoError(t, err)
	return rec
}

func saveEntries(t *testing.T, s *Store, rec *Record, entries ...Entry) {
	t.Helper()
	session, err := s.Begin(t.Context(), rec.Address(), "apply")
	require.NoError(t, err)
	session.draft.limit = 300 // two entries
	for _, e := range entries {
		session.Applied(e)
	}
	require.NoError(t, errors.Join(session.Save(t.Context(), true, Metadata{}), session.End(t.Context())))
}

// describeRecords returns the names of the objects of each environment.
func describeRecords(t *testing.T, s *Store) string {
	t.Helper()
	all, err := s.NewReader().FindHeaders(t.Context(), "m", "")
	require.NoError(t, err)
	var words []string
	for _, at := range all {
		var names []string
		for _, e := range find(t, s, "m", at.Qualifier).Entries {
			names = append(names, e.Key.Name)
		}
		words = append(words, at.Qualifier+"="+strings.Join(slices.Sorted(slices.Values(names)), ""))
	}
	return strings.Join(words, " ")
}

func TestEntriesOfFormat3FindTheirEnvironment(t *testing.T) {
	for name, tt := range map[string]struct{ entries, runs, want string }{
		"named":                      {"a/1:p b/2:s /3:p,s", "p,s", "p=13 s=23"},
		"by namespace":               {"a/1:p b/2:s a/3 b/4", ",p,s", "p=13 s=24"},
		"cluster-scoped":             {"a/1:p b/2:s /3", ",p,s", "=3 p=1 s=2"},
		"in a namespace of both":     {"a/1:p a/2:s a/3", ",p,s", "=3 p=1 s=2"},
		"only one has ever run":      {"a/1:p b/2 /3", "p", "p=123"},
		"one hasn't run since":       {"a/1:p a/2 b/3", ",p", "=3 p=12"},
		"and they share a namespace": {"a/1:p c/2:p b/3 c/4", ",p", "=34 p=12"},
		"one was destroyed":          {"a/1:p", "p,s", "p=1"},
	} {
		t.Run(name, func(t *testing.T) {
			s := putFormat3(t, tt.entries, strings.Split(tt.runs, ",")...)
			assert.Equal(t, tt.want, describeRecords(t, s))
			assert.Equal(t, "p", find(t, s, "m", "p").LastRun.Environment)
			saveEntries(t, s, find(t, s, "m", "p"), parseEntries("a/1")...)
			require.NoError(t, s.Client.Delete(t.Context(), secrets(), Namespace, BodiesName("m"), cluster.DeleteOptions{}))
			assert.Equal(t, tt.want, describeRecords(t, s), "after a write, the ConfigMap alone knows it")
		})
	}
}

func TestEnvironmentContinuesARecord(t *testing.T) {
	for name, tt := range map[string]struct{ entries, from, built, want string }{
		"in every namespace":      {"a/1 a/2 b/3 /4", "", "a/1 b/3", "new=1234"},
		"renamed":                 {"a/1:old a/2:old", "old", "a/1", "new=12"},
		"one namespace is absent": {"a/1:old b/2:old", "old", "a/1", "old=12"},
		"only a common object":    {"a/1 c/2 c/3 /4", "", "b/1 c/2 /4", "=1234"},
		"other objects":           {"a/1", "", "a/2", "=1"},
		"mixed by an old version": {"a/1 a/2 b/3 /4 /5", "", "a/1 /4", "=345 new=124"},
	} {
		t.Run(name, func(t *testing.T) {
			s := putFormat3(t, tt.entries, tt.from)
			var built []object.Ref
			for _, e := range parseEntries(tt.built) {
				built = append(built, e.Key.Ref())
			}
			if next := find(t, s, "m", "new").Continue(find(t, s, "m", tt.from), built, ""); next != nil {
				saveEntries(t, s, next)
			}
			assert.Equal(t, tt.want, describeRecords(t, s))
		})
	}
}

func TestNeighboursKeepTheirOwnContentAcrossShards(t *testing.T) {
	f := newFakeCluster(t).withNamespace()
	s, later := newStore(f), parseEntries("/5 b/6 b/7")
	saveEntries(t, s, find(t, s, "m", "p"), parseEntries("a/1 a/2 a/3 a/4 /5")...)
	before := find(t, s, "m", "p")
	later[0].ContentHash = hashB
	saveEntries(t, s, find(t, s, "m", "s").AtPlainName(), later...)
	require.Greater(t, len(f.names("ConfigMap")), 2)
	assert.Equal(t, "p=12345 s=567", describeRecords(t, s))
	assert.Equal(t, before.Entries, find(t, s, "m", "p").Entries)
	assert.Equal(t, hashB, find(t, s, "m", "s").Entries[0].ContentHash)
}

func TestTakenNameIsNeverShared(t *testing.T) {
	s := newStore(newFakeCluster(t).withNamespace())
	for _, step := range [][3]string{
		{"m", "staging", "m"}, {"m", "prod", "m-prod"}, {"m", "PROD", "m-prod-2"}, {"m-prod", "", "m-prod-3"}, {"m-eu-1", "", "m-eu-1"}, {"m", "eu_1", "m-eu-1-2"},
	} {
		rec := find(t, s, step[0], step[1])
		require.False(t, rec.Exists)
		saveEntries(t, s, rec, parseEntries("a/1")...)
		rec = find(t, s, step[0], step[1])
		assert.Equal(t, []string{step[2], step[0]}, []string{rec.Address().Name(), rec.Entries[0].Key.Manifest})
	}
}

func TestEffectiveRunSkipsEditsOfTheRecord(t *testing.T) {
	for results, want := range map[string]int{"done done done": 1, "done failed": 0, "failed done": 0} {
		var last Run
		for i, result := range strings.Fields(results) {
			origin := Origin{Revision: max(1-i, 0), RecordOnly: i > 0}
			last = Run{Time: time.Unix(1, 0), Result: result, Origin: origin, Earlier: last.keepFor(origin)}
		}
		assert.Equal(t, want, last.Effective().Revision, results)
	}
}
