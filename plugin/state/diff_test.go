package state

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

var testKey = []byte(strings.Repeat("k", 32))

// build creates an object with a value from "apiVersion kind namespace/name".
func build(t *testing.T, text, value string) object.Object {
	t.Helper()
	parts := strings.Fields(text)
	require.Len(t, parts, 3)
	meta := map[string]any{"name": parts[2]}
	if ns, name, ok := strings.Cut(parts[2], "/"); ok {
		meta["namespace"], meta["name"] = ns, name
	}
	data := map[string]any{"v": value}
	return object.Object{Body: map[string]any{"apiVersion": parts[0], "kind": parts[1], "metadata": meta, "data": data}}
}

// recordWith returns a record with the content hash of each object.
func recordWith(t *testing.T, h mask.Hasher, objects ...object.Object) *Record {
	t.Helper()
	var entries []Entry
	for _, o := range objects {
		hash, err := h.Content(o.Body)
		require.NoError(t, err)
		entries = append(entries, Entry{Key: KeyOf("m", o), ContentHash: hash})
	}
	slices.SortFunc(entries, func(a, b Entry) int { return CompareKeys(a.Key, b.Key) })
	return recordOf(entries...)
}

// lines returns one short line for each change.
func lines(t *testing.T, changes []Change, err error) []string {
	t.Helper()
	require.NoError(t, err)
	var out []string
	for _, c := range changes {
		out = append(out, fmt.Sprintf("%s %s", c.Type, c.Key))
	}
	return out
}

func TestDiffTypesAndOrder(t *testing.T) {
	t.Parallel()
	h := mask.Hasher{Key: testKey}
	same := build(t, "v1 ConfigMap default/same", "1")
	rec := recordWith(t, h, same,
		build(t, "v1 ConfigMap default/b-changed", "1"), build(t, "v1 ConfigMap default/a-changed", "1"),
		build(t, "v1 ConfigMap z/gone", "1"), build(t, "v1 ConfigMap a/gone", "1"), build(t, "v1 Namespace gone", "1"),
	)
	built := []object.Object{
		build(t, "v1 ConfigMap default/z-new", "1"), build(t, "v1 ConfigMap default/b-changed", "2"), same,
		build(t, "v1 ConfigMap default/a-changed", "2"), build(t, "v1 ConfigMap default/a-new", "1"),
	}
	changes, err := Diff(rec, built, h)
	assert.Equal(t, []string{
		"added m//v1/ConfigMap/default/a-new",
		"added m//v1/ConfigMap/default/z-new",
		"modified m//v1/ConfigMap/default/a-changed",
		"modified m//v1/ConfigMap/default/b-changed",
		"removed m//v1/ConfigMap/a/gone",
		"removed m//v1/ConfigMap/z/gone",
		"removed m//v1/Namespace/gone",
	}, lines(t, changes, err))
	assert.NotEmpty(t, changes[0].Hash)
	assert.Empty(t, changes[0].Was)
	assert.NotEqual(t, changes[2].Hash, changes[2].Was)
	assert.Empty(t, changes[4].Hash)
	assert.NotEmpty(t, changes[4].Was)

	all, err := DiffAlwaysSync(rec, built, h)
	assert.Equal(t, []string{
		"removed m//v1/ConfigMap/a/gone",
		"removed m//v1/ConfigMap/z/gone",
		"removed m//v1/Namespace/gone",
		"always-sync m//v1/ConfigMap/default/a-changed",
		"always-sync m//v1/ConfigMap/default/a-new",
		"always-sync m//v1/ConfigMap/default/b-changed",
		"always-sync m//v1/ConfigMap/default/same",
		"always-sync m//v1/ConfigMap/default/z-new",
	}, lines(t, all, err))
}

// The order is that of the state keys: "-" sorts before "/", and "__" would not.
func TestDiffOrderIsByStateKey(t *testing.T) {
	t.Parallel()
	changes, err := Diff(recordOf(), []object.Object{
		build(t, "v1 ConfigMap a/z", "1"), build(t, "v1 ConfigMap a-b/a", "1"), build(t, "v1 ConfigMap a0/a", "1"),
	}, mask.Hasher{})
	assert.Equal(t, []string{
		"added m//v1/ConfigMap/a-b/a", "added m//v1/ConfigMap/a/z", "added m//v1/ConfigMap/a0/a",
	}, lines(t, changes, err))
}

func TestDiffOfEmptyAndEqual(t *testing.T) {
	t.Parallel()
	h := mask.Hasher{Key: testKey}
	changes, err := Diff(recordOf(), nil, h)
	assert.Empty(t, lines(t, changes, err))
	o := build(t, "v1 Secret default/a", "djE=")
	changes, err = Diff(recordWith(t, h, o), []object.Object{o}, h)
	assert.Empty(t, lines(t, changes, err))
}

func TestDiffVersionBumpIsModified(t *testing.T) {
	t.Parallel()
	h := mask.Hasher{}
	rec := recordWith(t, h, build(t, "policy/v1beta1 PodDisruptionBudget default/a", "1"))
	changes, err := Diff(rec, []object.Object{build(t, "policy/v1 PodDisruptionBudget default/a", "1")}, h)
	assert.Equal(t, []string{"modified m/policy/v1/PodDisruptionBudget/default/a"}, lines(t, changes, err))
	assert.Equal(t, rec.Entries[0].ContentHash, changes[0].Was)
}

// Records of the original tool can list one object under two versions. Both entries stay while the
// files contain the object, and both are removed otherwise.
func TestDiffTwoVersionsOfOneObject(t *testing.T) {
	t.Parallel()
	h := mask.Hasher{}
	old := build(t, "policy/v1beta1 PodDisruptionBudget default/a", "1")
	now := build(t, "policy/v1 PodDisruptionBudget default/a", "1")
	rec := recordWith(t, h, old, now)
	changes, err := Diff(rec, []object.Object{now}, h)
	assert.Empty(t, lines(t, changes, err))
	changes, err = Diff(rec, nil, h)
	assert.Equal(t, []string{
		"removed m/policy/v1/PodDisruptionBudget/default/a", "removed m/policy/v1beta1/PodDisruptionBudget/default/a",
	}, lines(t, changes, err))
}

func TestDiffUnfinished(t *testing.T) {
	t.Parallel()
	o := build(t, "v1 ConfigMap default/a", "1")
	rec := recordOf(Entry{Key: KeyOf("m", o)})
	changes, err := Diff(rec, []object.Object{o}, mask.Hasher{})
	assert.Equal(t, []string{"modified m//v1/ConfigMap/default/a"}, lines(t, changes, err))
	changes, err = Diff(rec, nil, mask.Hasher{})
	assert.Equal(t, []string{"removed m//v1/ConfigMap/default/a"}, lines(t, changes, err))
}

// The original tool gives its default namespace to cluster-scoped objects and
// hashes it with them.
func TestDiffNamespaceOnClusterScoped(t *testing.T) {
	t.Parallel()
	h := mask.Hasher{}
	stamped := build(t, "rbac.authorization.k8s.io/v1 ClusterRole default/admin", "1")
	rec := recordWith(t, h, stamped)
	changes, err := Diff(rec, []object.Object{build(t, "rbac.authorization.k8s.io/v1 ClusterRole admin", "1")}, h)
	assert.Empty(t, lines(t, changes, err), "the same content")
	changes, err = Diff(rec, []object.Object{build(t, "rbac.authorization.k8s.io/v1 ClusterRole admin", "2")}, h)
	assert.Equal(t, []string{"modified m/rbac.authorization.k8s.io/v1/ClusterRole/admin"}, lines(t, changes, err))
	changes, err = Diff(rec, []object.Object{build(t, "v1 ConfigMap x/a", "2")}, h)
	assert.Equal(t, []string{
		"added m//v1/ConfigMap/x/a", "removed m/rbac.authorization.k8s.io/v1/ClusterRole/default/admin",
	}, lines(t, changes, err))
}

// The record has both forms after the original tool's default namespace was changed. Both entries
// are about the same object, so neither is removed while the files contain it.
func TestDiffNamespaceOnClusterScopedTwice(t *testing.T) {
	t.Parallel()
	h := mask.Hasher{}
	bare := build(t, "rbac.authorization.k8s.io/v1 ClusterRole admin", "1")
	rec := recordWith(t, h, bare, build(t, "rbac.authorization.k8s.io/v1 ClusterRole default/admin", "1"),
		build(t, "rbac.authorization.k8s.io/v1 ClusterRole other/admin", "1"))
	changes, err := Diff(rec, []object.Object{bare}, h)
	assert.Empty(t, lines(t, changes, err))
}

func TestDiffSecretsByKey(t *testing.T) {
	t.Parallel()
	known := mask.Hasher{Key: testKey}
	o := build(t, "v1 Secret default/a", "djE=")
	plain, err := object.Hash(o.Body)
	require.NoError(t, err)
	ours := recordWith(t, known, o)
	originals := recordOf(Entry{Key: KeyOf("m", o), ContentHash: plain})
	changed := build(t, "v1 Secret default/a", "djI=")
	for name, c := range map[string]struct {
		rec    *Record
		built  object.Object
		hasher mask.Hasher
		want   []string
	}{
		"same, key known":          {ours, o, known, nil},
		"changed, key known":       {ours, changed, known, []string{"modified m//v1/Secret/default/a"}},
		"key unreadable":           {ours, o, mask.Hasher{}, []string{"unknown m//v1/Secret/default/a"}},
		"changed, key unreadable":  {ours, changed, mask.Hasher{}, []string{"unknown m//v1/Secret/default/a"}},
		"key lost":                 {ours, o, mask.Hasher{IsKeyLost: true}, []string{"modified m//v1/Secret/default/a"}},
		"another key now":          {ours, o, mask.Hasher{Key: []byte(strings.Repeat("x", 32))}, []string{"modified m//v1/Secret/default/a"}},
		"original tool, no key":    {originals, o, mask.Hasher{}, nil},
		"original tool, key known": {originals, o, known, nil},
		"original tool, key lost":  {originals, o, mask.Hasher{IsKeyLost: true}, nil},
	} {
		changes, err := Diff(c.rec, []object.Object{c.built}, c.hasher)
		assert.Equal(t, c.want, lines(t, changes, err), name)
	}

	changes, err := Diff(recordOf(), []object.Object{o}, mask.Hasher{})
	assert.Equal(t, []string{"added m//v1/Secret/default/a"}, lines(t, changes, err))
	assert.Empty(t, changes[0].Hash, "without the key there is no hash, so values can't be guessed")
}

func TestDiffUnknownComesLast(t *testing.T) {
	t.Parallel()
	secret := build(t, "v1 Secret default/a", "djE=")
	rec := recordWith(t, mask.Hasher{Key: testKey}, secret, build(t, "v1 ConfigMap default/z", "1"))
	changes, err := Diff(rec, []object.Object{secret}, mask.Hasher{})
	assert.Equal(t, []string{"removed m//v1/ConfigMap/default/z", "unknown m//v1/Secret/default/a"}, lines(t, changes, err))
}

// A damaged entry is never removed; if its object is built it is modified.
func TestDiffDamaged(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	for _, o := range loadObjects(t, "damaged.yaml") {
		f.put(o.Body)
	}
	rec, err := newStore(f).Read(t.Context(), Address{Manifest: "m"})
	require.NoError(t, err)
	changes, err := Diff(rec, []object.Object{build(t, "v1 ConfigMap default/ghost", "1")}, mask.Hasher{})
	assert.Equal(t, []string{
		"modified m//v1/ConfigMap/default/ghost", "removed m//v1/ConfigMap/default/good", "removed m//v1/ConfigMap/default/unfinished",
	}, lines(t, changes, err))
}

func TestDiffFailsIfAnObjectCannotBeHashed(t *testing.T) {
	t.Parallel()
	o := build(t, "v1 ConfigMap default/a", "1")
	o.Body["number"] = json.Number("1e999")
	_, err := Diff(recordOf(), []object.Object{o}, mask.Hasher{})
	require.ErrorContains(t, err, "ConfigMap default/a")
	assert.NotContains(t, err.Error(), "1e999")
}

// After the changes of a diff are applied in any order, the next diff is empty.
func TestDiffConverges(t *testing.T) {
	t.Parallel()
	h := mask.Hasher{Key: testKey}
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 1))
		some := func(version string) []object.Object {
			var out []object.Object
			for i := range 20 {
				if r.IntN(3) > 0 {
					out = append(out, build(t, fmt.Sprintf("g/%s K n/o%02d", version, i), fmt.Sprint(r.IntN(2))))
				}
			}
			return out
		}
		rec := recordWith(t, h, some("v1")...)
		built := some([]string{"v1", "v2"}[r.IntN(2)])
		changes, err := Diff(rec, built, h)
		require.NoError(t, err)
		require.True(t, slices.IsSortedFunc(changes, func(a, b Change) int {
			return slices.Index(diffOrder(), a.Type) - slices.Index(diffOrder(), b.Type)
		}))

		l, _ := newDraft("m", nil)
		for _, e := range rec.Entries {
			l.finish(e.Key, e.ContentHash)
		}
		r.Shuffle(len(changes), func(i, j int) { changes[i], changes[j] = changes[j], changes[i] })
		for _, c := range changes {
			if c.Type == Removed {
				l.drop(c.Key)
			} else {
				l.finish(c.Key, c.Hash)
			}
		}
		left, err := Diff(recordOf(l.entries()...), built, h)
		require.Empty(t, lines(t, left, err))
		require.Len(t, l.entries(), len(built))
	}
}
