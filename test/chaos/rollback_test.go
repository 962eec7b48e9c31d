package chaos

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// TestRollbacksFollowTheModel applies random files, rolls back, and kills runs. A rollback to revision N
// with --prune must give the objects that an apply of N's files gives in a second namespace. Secret
// values and the definition must stay as they were, and the history must hold no secret value.
//
//nolint:tparallel // the tests of this package start one control plane at a time
func TestRollbacksFollowTheModel(t *testing.T) {
	p := startPlane(t, "--without-controllers")
	seed, steps := readSteps(t, 20)
	t.Run("random steps", func(t *testing.T) {
		t.Parallel()
		m := newPast(t, p, "random", seed)
		for range steps {
			m.step()
		}
		m.checkRollback(pick(m.random, m.goodRevisions()))
	})
	t.Run("kills", func(t *testing.T) {
		t.Parallel()
		newPast(t, p, "killed", seed).killAtEveryRequest()
	})
}

// past is a manifest with the files of its good revisions.
type past struct {
	*world
	t      *testing.T
	random *rand.Rand
	// twin only gets applies. results caches its objects by files.
	twin    *world
	results map[string]map[string]string
	files   map[int]string
	newest  int
}

func newPast(t *testing.T, p plane, id string, seed uint64) *past {
	t.Helper()
	m := &past{
		world: newWorld(t, p, id), twin: newWorld(t, p, "twin-"+id), t: t, random: rand.New(rand.NewPCG(seed, uint64(len(id)))),
		results: map[string]map[string]string{}, files: map[int]string{},
	}
	m.applyFiles(randomFiles(m.random), nil, "--prune")
	return m
}

// secretValue matches the secret values of randomFiles, also in base64.
var secretValue = regexp.MustCompile(`hunter2-|aHVudGVyMi`)

// randomFiles returns objects that come and go, and change their fields, lists and secret values.
func randomFiles(r *rand.Rand) string {
	var b strings.Builder
	add := func(likely int, format string, args ...any) {
		if r.IntN(4) < likely {
			fmt.Fprintf(&b, "---\n"+format+"\n", args...)
		}
	}
	add(4, `{apiVersion: kapp.k14s.io/v1alpha1, kind: Config, diffMaskRules: [{path: [data, password], resourceMatchers: [{apiVersionKindMatcher: {apiVersion: v1, kind: ConfigMap}}]}]}`)
	add(4, `{apiVersion: v1, kind: ConfigMap, metadata: {name: login}, data: {user: u%d, password: hunter2-%d}}`, r.IntN(3), r.IntN(2))
	add(4, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.ID.example}, spec: {group: ID.example, scope: Namespaced,
  names: {plural: widgets, kind: Widget}, versions: [{name: v1, served: true, storage: true,
  schema: {openAPIV3Schema: {type: object, description: d%d, x-kubernetes-preserve-unknown-fields: true}}}]}}`, r.IntN(3))
	for i := range 3 {
		add(3, `{apiVersion: v1, kind: ConfigMap, metadata: {name: c%d, labels: {l%d: x}}, data: {k%d: v%d}}`, i, r.IntN(2), r.IntN(2), r.IntN(3))
	}
	for i := range 2 {
		add(3, `{apiVersion: v1, kind: Secret, metadata: {name: s%d, labels: {l%d: x}}, stringData: {k%d: hunter2-%d}}`, i, r.IntN(2), r.IntN(5)/4, r.IntN(5)/4)
	}
	add(3, `{apiVersion: ID.example/v1, kind: Widget, metadata: {name: w}, spec: {f%d: [%d]}}`, r.IntN(2), r.IntN(3))
	add(3, `{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: a%d}, ports: [{port: %d}]}}`, r.IntN(2), 80+r.IntN(3))
	return b.String()
}

// step does one random thing. Any run may be killed, and no later run is obliged to repeat it.
func (m *past) step() {
	var at *kill
	if m.random.IntN(3) == 0 {
		at = &kill{1 + m.random.IntN(45), pick(m.random, []string{"before", "after"})}
	}
	prune := fmt.Sprint("--prune=", m.random.IntN(3) > 0)
	switch m.random.IntN(4) {
	case 0:
		m.rollBack(pick(m.random, m.goodRevisions()), at, prune)
	case 1:
		m.checkRollback(pick(m.random, m.goodRevisions()))
	default:
		m.applyFiles(randomFiles(m.random), at, prune)
	}
}

// killAtEveryRequest kills an apply, and the rollback of the complete apply. One more rollback must
// then restore the earlier files.
func (m *past) killAtEveryRequest() {
	next := randomFiles(m.random)
	good := func() int { return slices.Max(m.goodRevisions()) }
	first := good()
	applyKills := m.kills(m.t, m.applyFiles(next, nil, "--prune"))
	rollbackKills := m.kills(m.t, m.rollBack(first, nil, "--prune"))
	start := m.files[good()]
	restore := func() {
		m.checkRollback(slices.Max(slices.DeleteFunc(m.goodRevisions(), func(n int) bool { return m.files[n] != start })))
	}
	for _, k := range applyKills {
		m.applyFiles(next, &k, "--prune")
		restore()
	}
	for _, k := range rollbackKills {
		target := good()
		m.applyFiles(next, nil, "--prune")
		m.rollBack(target, &k, "--prune")
		restore()
	}
}

func (m *past) applyFiles(files string, at *kill, prune string) (agent string) {
	return m.perform(files, at, m.apply(m.write(m.t, "files.yaml", files), prune)...)
}

func (m *past) rollBack(number int, at *kill, prune string) (agent string) {
	return m.perform(m.files[number], at, "rollback", "--yes", "--manifest", m.id, "--to", strconv.Itoa(number), "--keep-current-secrets", prune)
}

// perform runs a command, which may be killed. If it has stored a good revision, that has these files.
func (m *past) perform(files string, at *kill, args ...string) (agent string) {
	run := m.prepare(m.t, args...)
	if at != nil {
		m.fault(m.t, run.agent, fmt.Sprintf("nth=%d", at.nth), "--kill-pid-file", run.pidFile, "--when", at.when)
	}
	o := run.run(m.t)
	m.t.Logf("%s, kill at %v: %s", args, at, endOf(o))
	require.True(m.t, o.killed || o.code == 0, o.text)
	require.NotRegexp(m.t, secretValue, o.text)
	if o.killed {
		m.must(m.t, "state", "unlock", "--yes", "--force", m.id)
	}
	m.readRevisions(files)
	m.checkHistoryHasNoSecret()
	return run.agent
}

// readRevisions notes the files of a new good revision, and forgets those that the history has dropped.
func (m *past) readRevisions(files string) {
	var list struct {
		Revisions []struct {
			Revision int
			Result   string
		}
	}
	text := m.must(m.t, "history", "--manifest", m.id, "-o", "json").text
	require.NoError(m.t, json.Unmarshal([]byte(text), &list), text)
	kept, before := map[int]string{}, m.newest
	for _, r := range list.Revisions {
		if r.Revision > before && r.Result == "done" {
			m.files[r.Revision] = files
		}
		if m.files[r.Revision] != "" {
			kept[r.Revision] = m.files[r.Revision]
		}
		m.newest = max(m.newest, r.Revision)
	}
	m.files = kept
	require.NotEmpty(m.t, kept, "the last good revision is never dropped: %s", text)
}

func (m *past) goodRevisions() []int { return slices.Sorted(maps.Keys(m.files)) }

func (m *past) checkHistoryHasNoSecret() {
	stored, err := m.client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "secrets"}).Namespace(state.Namespace).
		Get(m.t.Context(), state.HistoryName(m.id), metav1.GetOptions{})
	require.NoError(m.t, err)
	var all []byte
	for key := range fields.MapAt(stored.Object, "data") {
		data, err := base64.StdEncoding.DecodeString(fields.TextAt(stored.Object, "data", key))
		require.NoError(m.t, err)
		if unzip, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
			data, err = io.ReadAll(unzip)
			require.NoError(m.t, err)
		}
		all = append(all, data...)
	}
	require.Contains(m.t, string(all), `"apply"`, "the test can read the history")
	require.NotRegexp(m.t, secretValue, string(all))
}

// checkRollback rolls back with --prune, and compares the objects with those of the twin.
func (m *past) checkRollback(number int) {
	files, before := m.files[number], m.readObjects(m.t)
	if m.results[files] == nil {
		m.twin.must(m.t, m.twin.apply(m.twin.write(m.t, "files.yaml", files))...)
		m.results[files] = m.twin.readObjects(m.t)
	}
	m.rollBack(number, nil, "--prune")
	require.Empty(m.t, differing("object", m.readObjects(m.t), expectRollback(m.results[files], before)), "after the rollback to revision %d", number)
}

var (
	secretData = regexp.MustCompile(`"data":\{[^}]*\}`)
	password   = regexp.MustCompile(`"password":"[^"]*"`)
)

// expectRollback returns the applied objects, with the definition and the secret values from before the
// rollback.
func expectRollback(applied, before map[string]string) map[string]string {
	want := maps.Clone(applied)
	for name, text := range applied {
		isSecret := strings.HasPrefix(name, "Secret ")
		hasOtherValues := secretData.FindString(text) != secretData.FindString(before[name])
		switch {
		case isSecret && before[name] == "":
			delete(want, name)
		case isSecret && hasOtherValues, strings.HasPrefix(name, "CustomResourceDefinition"):
			want[name] = before[name]
		default:
			want[name] = password.ReplaceAllLiteralString(text, password.FindString(before[name]))
		}
	}
	return want
}
