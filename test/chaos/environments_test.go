package chaos

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// site is the chart of testdata/environments in the environments staging and prod.
type site struct {
	t *testing.T
	// worlds has the cluster of each environment. Both have the same id.
	worlds map[string]*testbed
	// flags are added to each command.
	flags []string
	// spell returns the flags that select an environment. Without it, they are -e.
	spell func(environment string) []string
}

// newSite also lets the user dev apply the chart, with the role developer.
func newSite(t *testing.T, id string, staging, prod plane) *site {
	t.Helper()
	return newSiteIn(t, id, map[string]plane{"staging": staging, "prod": prod})
}

func newSiteIn(t *testing.T, id string, planes map[string]plane) *site {
	t.Helper()
	s := &site{t: t, worlds: map[string]*testbed{}}
	for environment, p := range planes {
		w := newTestbed(t, p, id+"-"+environment)
		w.id, s.worlds[environment] = id, w
		require.NoError(t, os.CopyFS(w.home, os.DirFS("testdata/environments")))
		w.write(t, "tazuna.yaml", readFile(t, "testdata/environments/tazuna.yaml"))
		const binding = `{apiVersion: rbac.authorization.k8s.io/v1, kind: %s, metadata: {name: ID, namespace: %q}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %s},
  subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: dev}]}`
		w.kubectl(t, "apply", "-f", w.write(t, "roles.yaml", "---\n"+strings.Join([]string{
			`{apiVersion: v1, kind: Namespace, metadata: {name: tazuna}}`,
			strings.NewReplacer("APP", id, "USER", "dev").Replace(readFile(t, "../../docs/rbac/developer.yaml")),
			`{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: roles}, rules: [{apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], verbs: ["*"]}]}`,
			fmt.Sprintf(binding, "ClusterRoleBinding", "", "roles"), fmt.Sprintf(binding, "RoleBinding", id+"-"+environment, "cluster-admin"),
		}, "\n---\n")))
	}
	return s
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(data)
}

func (w *testbed) kubectl(t *testing.T, args ...string) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), filepath.Join(w.bin, "kubectl"), append(args, "--kubeconfig", w.kubeconfig, "--cache-dir", w.home)...).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func (s *site) run(environment, command string) outcome {
	w := s.worlds[environment]
	selection := []string{"-e", environment}
	if s.spell != nil {
		selection = s.spell(environment)
	}
	run := w.prepare(s.t, slices.Concat(strings.Fields(command), selection, s.flags)...)
	run.command.Dir = w.home
	return run.run(s.t)
}

func (s *site) must(environment, command string) string {
	s.t.Helper()
	o := s.run(environment, command)
	require.Zero(s.t, o.code, "%s -e %s: %s", command, environment, o.text)
	return o.text
}

// observation is the state of one environment. versions change with every write of an object.
type observation struct {
	Objects            map[string]any
	Entries, Revisions []string
	LastRun            string
	versions           []string
}

var configMaps = schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}

func (s *site) observe(environment string) (observation, *state.Record) {
	t, w := s.t, s.worlds[environment]
	o := observation{Objects: map[string]any{}}
	list, err := w.client.Resource(configMaps).Namespace(w.id+"-"+environment).List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	for _, u := range list.Items {
		o.versions = append(o.versions, u.GetResourceVersion())
		if !strings.HasPrefix(u.GetName(), "tazuna-state-") { // a record may be beside its objects
			o.Objects[u.GetName()] = u.Object["data"]
		}
	}
	store, rec := s.findRecord(environment)
	o.LastRun = fmt.Sprint(rec.LastRun.Operation, rec.LastRun.Revision, rec.LastRun.Result, rec.LastRun.Overrides, rec.LastSyncedAt.IsZero())
	for _, e := range rec.Entries {
		o.Entries = append(o.Entries, w.anonymous(fmt.Sprint(e.Key, e.LastApplied()["data"])))
	}
	h, err := history.Read(t.Context(), store, rec, mask.Hasher{})
	require.NoError(t, err)
	for _, r := range h.Revisions {
		o.Revisions = append(o.Revisions, fmt.Sprint(r.Number, " ", r.Operation, " ", r.Result, r.Imported))
	}
	return o, rec
}

// findRecord returns the record whose objects are in the namespace of an environment.
func (s *site) findRecord(environment string) (*state.Store, *state.Record) {
	w := s.worlds[environment]
	namespace := w.id + "-" + environment
	store := w.store(s.t)
	if environment == teamEnvironment {
		store.RecordNamespace = state.NewRecordNamespace(namespace)
	}
	reader := store.NewReader()
	headers, err := reader.FindHeaders(s.t.Context(), w.id, "")
	require.NoError(s.t, err)
	if i := slices.IndexFunc(headers, func(h state.Header) bool { return h.DefaultNamespace == namespace }); i >= 0 && s.spell != nil {
		environment = headers[i].Qualifier
	}
	rec, err := reader.Find(s.t.Context(), w.id, environment)
	require.NoError(s.t, err)
	return store, rec
}

// observeOthers includes the version of each record that has objects of its own.
func (s *site) observeOthers(environment string) map[string]observation {
	all := map[string]observation{}
	for other := range s.worlds {
		if other == environment {
			continue
		}
		o, rec := s.observe(other)
		if s.flags == nil && rec.Exists {
			o.versions = append(o.versions, rec.Revision())
		}
		all[other] = o
	}
	return all
}

var hookLine = regexp.MustCompile(`(?m)^hook \S+`)

// step runs a command in one environment, and checks that the others are untouched.
func (s *site) step(environment, command string) (result []any, text string) {
	before := s.observeOthers(environment)
	o := s.run(environment, strings.ReplaceAll(command, "ID", s.worlds[environment].id))
	require.Equal(s.t, before, s.observeOthers(environment), "%s in %s: %s", command, environment, o.text)
	own, _ := s.observe(environment)
	own.versions = nil
	return []any{o.code, hookLine.FindAllString(o.text, -1), own}, o.text
}

// TestEnvironmentsFollowTheModel runs two environments in one cluster, with records of their own and in
// shared objects. The oracle is the same steps in two clusters.
func TestEnvironmentsFollowTheModel(t *testing.T) {
	one, two := startPlane(t, "--without-controllers"), startPlane(t, "--without-controllers")
	oracle, own, shared := newSite(t, "apart", one, two), newSite(t, "named", one, one), newSite(t, "together", one, one)
	shared.flags = []string{"--as", "dev"}
	seed, steps := readSteps(t, 18)
	random := rand.New(rand.NewPCG(seed, 1))
	for i := range steps {
		environment := pick(random, []string{"staging", "prod"})
		values := fmt.Sprintf(" --set v=%d,banner=%t --prune=%t", random.IntN(3), random.IntN(2) > 0, random.IntN(3) > 0)
		apply := "apply --yes --history-max 3" + values
		command := pick(random, []string{
			apply, apply, apply, apply, apply + " --set invalid=true", apply + " --name settings", "diff" + values,
			"rollback --yes --manifest ID", "rollback --yes --prune --manifest ID", "destroy --yes",
		})
		if i < 2 {
			environment, command = []string{"staging", "prod"}[i], apply
		}
		want, wantedText := oracle.step(environment, command)
		t.Logf("%s -e %s: %v", command, environment, want[0])
		for _, s := range []*site{own, shared} {
			got, text := s.step(environment, command)
			require.Equal(t, want, got, "%s\nin two clusters:\n%s", text, wantedText)
			if _, rec := s.observe("prod"); i == 1 {
				require.Equal(t, s == shared, rec.NeedsMigration())
			}
		}
	}
}
