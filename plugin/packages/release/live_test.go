package release

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/release/common"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// The live tests need a real control plane with controllers and nodes, see
// test/controlplane. TAZUNA_TEST_KUBECONFIG names its kubeconfig. Each test has its own
// namespace.

// testbed is the environment of one test in the cluster.
type testbed struct {
	t       *testing.T
	client  *cluster.Client
	service *Service
	ns      string

	mu      sync.Mutex
	reports []api.Tracking
}

func newTestbed(t *testing.T) *testbed {
	t.Helper()
	file := os.Getenv("TAZUNA_TEST_KUBECONFIG")
	if file == "" {
		t.Skip("needs a control plane: run `make test`")
	}
	t.Parallel()
	flags := cluster.Flags()
	cache := t.TempDir()
	flags.KubeConfig, flags.CacheDir = &file, &cache
	client, err := cluster.Connect(cluster.Options{Getter: flags, FieldManager: fieldManager, CacheDir: cache})
	require.NoError(t, err)
	w := &testbed{t: t, client: client, ns: fmt.Sprintf("rel-%x", rand.Uint32())}
	w.service = &Service{Cluster: client, Limit: 2 * time.Minute, ProgressEvery: time.Millisecond}
	w.service.KeyNamespace = w.ns
	w.make(fmt.Sprintf("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", w.ns), "test")
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_ = client.Delete(ctx, w.mapping("v1", "Namespace"), "", w.ns, cluster.DeleteOptions{})
	})
	return w
}

// timeOutOnCall returns a function that uses up the time limit of the service. Only its first call
// has an effect.
func (w *testbed) timeOutOnCall() func() {
	c := fixture.RunningClock(w.t.Context())
	w.service.Clock = c
	return sync.OnceFunc(func() { c.Step(w.service.Limit) })
}

func (w *testbed) mapping(apiVersion, kind string) cluster.Mapping {
	gv, err := schema.ParseGroupVersion(apiVersion)
	require.NoError(w.t, err)
	m, err := w.client.Mapping(context.WithoutCancel(w.t.Context()), schema.GroupKind{Group: gv.Group, Kind: kind}, gv.Version)
	require.NoError(w.t, err)
	return m
}

// make creates objects outside the release.
func (w *testbed) make(text, manager string) {
	w.t.Helper()
	for _, o := range load(w.t, text) {
		m := w.mapping(o.GVK().GroupVersion().String(), o.GVK().Kind)
		u := o.Unstructured()
		if m.Namespaced {
			u.SetNamespace(w.ns)
		}
		_, err := w.client.Apply(w.t.Context(), m, u.Object, cluster.ApplyOptions{Manager: manager, Force: true})
		require.NoError(w.t, err)
	}
}

// get returns an object, or nil if it doesn't exist.
func (w *testbed) get(apiVersion, kind, name string) *unstructured.Unstructured {
	w.t.Helper()
	u, err := w.client.Get(w.t.Context(), w.mapping(apiVersion, kind), w.ns, name)
	if apierrors.IsNotFound(err) {
		return nil
	}
	require.NoError(w.t, err)
	return u
}

func (w *testbed) delete(apiVersion, kind, name string) {
	w.t.Helper()
	require.NoError(w.t, w.client.Delete(w.t.Context(), w.mapping(apiVersion, kind), w.ns, name, cluster.DeleteOptions{}))
	require.Eventually(w.t, func() bool { return w.get(apiVersion, kind, name) == nil }, 30*time.Second, 50*time.Millisecond)
}

func load(t *testing.T, text string) []object.Object {
	t.Helper()
	set, err := yamlio.Load(strings.NewReader(text), "templates/test.yaml")
	require.NoError(t, err)
	return set.Objects
}

// request returns a request with rendered objects. Documents with helm.sh/hook are hooks.
func (w *testbed) request(text string) Request {
	r := Request{Namespace: w.ns, Instance: "shop", Package: "store", Version: "v1.0.0"}
	r.Progress = func(t api.Tracking) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.reports = append(w.reports, t)
	}
	for _, o := range load(w.t, text) {
		events := o.Annotation(helm.HookAnnotation)
		if events == "" {
			r.Objects = append(r.Objects, o)
			continue
		}
		h := helm.Hook{Object: o, DeletePolicies: []helm.DeletePolicy{helm.BeforeCreation}}
		_, _ = fmt.Sscan(o.Annotation(helm.HookWeightAnnotation), &h.Weight)
		for _, e := range strings.Split(events, ",") {
			h.Events = append(h.Events, helm.Event(e))
		}
		if p := o.Annotation(helm.DeletePolicyAnnotation); p != "" {
			h.DeletePolicies = nil
			for _, one := range strings.Split(p, ",") {
				h.DeletePolicies = append(h.DeletePolicies, helm.DeletePolicy(one))
			}
		}
		r.Hooks = append(r.Hooks, h)
	}
	return r
}

func (w *testbed) upgrade(text string) Outcome {
	w.t.Helper()
	out, err := w.service.Upgrade(w.t.Context(), w.request(text))
	require.NoError(w.t, err)
	return out
}

func (w *testbed) uninstall() {
	w.t.Helper()
	require.NoError(w.t, w.service.Uninstall(w.t.Context(), w.ns, "shop", nil))
}

// record reads the complete record.
func (w *testbed) record() *record {
	w.t.Helper()
	r, err := w.service.record(w.t.Context(), identity{w.ns, "shop", w.ns + ".shop"})
	require.NoError(w.t, err)
	for _, one := range r.revisions {
		if one.stored != nil {
			require.NoError(w.t, r.store.load(w.t.Context(), r.seal, one))
		}
	}
	return r
}

func (w *testbed) history() []*Revision {
	w.t.Helper()
	return w.record().revisions
}

// mark changes the status of the newest revision.
func (w *testbed) mark(status common.Status) {
	w.t.Helper()
	r := w.record()
	require.NoError(w.t, r.setStatus(w.t.Context(), latest(r.revisions), status, "x"))
}

// standing formats a history: "1 superseded, 2 deployed".
func standing(history []*Revision) string {
	var out []string
	for _, r := range history {
		out = append(out, fmt.Sprintf("%d %s", r.Number, r.Status))
	}
	return strings.Join(out, ", ")
}

// helm runs the real helm, if it is installed.
func (w *testbed) helm(args ...string) string {
	w.t.Helper()
	bin := os.Getenv("TAZUNA_TEST_BIN")
	if bin == "" {
		bin = "../../../bin"
	}
	program, err := filepath.Abs(filepath.Join(bin, "helm"))
	require.NoError(w.t, err)
	if _, err := os.Stat(program); err != nil {
		w.t.Skip("needs helm: run `make test`")
	}
	cmd := exec.CommandContext(w.t.Context(), program, append(args, "-n", w.ns)...)
	home := w.t.TempDir()
	cmd.Env = append(os.Environ(), "KUBECONFIG="+os.Getenv("TAZUNA_TEST_KUBECONFIG"), "HOME="+home)
	out, err := cmd.CombinedOutput()
	require.NoError(w.t, err, "helm %v: %s", args, out)
	return string(out)
}

const config = `---
{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, labels: {packages.deckhouse.io/instance: shop}}, data: {a: "1"}}
`

func deployment(name, annotations string) string {
	return `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ` + name + `, labels: {packages.deckhouse.io/instance: shop}, annotations: {` + annotations + `}}
spec:
  replicas: 1
  selector: {matchLabels: {app: ` + name + `}}
  template: {metadata: {labels: {app: ` + name + `}}, spec: {containers: [{name: c, image: web}]}}
`
}

// TestHelmReadsReleases: the real helm can read the records.
func TestHelmReadsReleases(t *testing.T) {
	w := newTestbed(t)
	out := w.upgrade(config + deployment("d8a-shop-web", ""))
	assert.True(t, out.Upgraded)
	assert.Equal(t, "first installation", out.Why)
	w.upgrade(strings.Replace(config, `"1"`, `"2"`, 1) + deployment("d8a-shop-web", ""))
	name := w.ns + ".shop"
	list := w.helm("list")
	assert.Contains(t, list, name)
	assert.Contains(t, list, "store-v1.0.0")
	assert.Contains(t, list, "deployed")
	got := w.helm("history", name)
	assert.Contains(t, got, "superseded")
	assert.Contains(t, got, "Upgrade complete")
	manifest := w.helm("get", "manifest", name)
	assert.Contains(t, manifest, "name: d8a-shop-config")
	assert.Contains(t, manifest, `a: "2"`)
	assert.Contains(t, w.helm("get", "manifest", name, "--revision", "1"), `a: "1"`)
	assert.Contains(t, w.helm("status", name), "STATUS: deployed")

	found, err := w.service.Installed(t.Context())
	require.NoError(t, err)
	assert.Contains(t, found, Found{Namespace: w.ns, Name: name, Instance: "shop", Revision: 2, Status: common.StatusDeployed})
	w.uninstall()
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
	assert.Nil(t, w.get("apps/v1", "Deployment", "d8a-shop-web"))
	assert.Empty(t, w.history())
	w.uninstall() // a second uninstall succeeds too
	assert.NotContains(t, w.helm("list"), name)
}

// TestUpgradeOnlyIfNeeded: an upgrade runs for the first installation, after a failed one,
// and for changed or missing objects. Drifted fields alone don't cause one.
func TestUpgradeOnlyIfNeeded(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	out := w.upgrade(config)
	assert.False(t, out.Upgraded)
	assert.Equal(t, "the release is up to date", out.Why)
	assert.Equal(t, "1 deployed", standing(w.history()), "there is no new revision")

	w.make(strings.Replace(config, `"1"`, `"by hand"`, 1), "kubectl-edit")
	assert.False(t, w.upgrade(config).Upgraded, "the content of live objects isn't compared")
	value, _, _ := unstructured.NestedString(w.get("v1", "ConfigMap", "d8a-shop-config").Object, "data", "a")
	assert.Equal(t, "by hand", value)

	w.delete("v1", "ConfigMap", "d8a-shop-config")
	out = w.upgrade(config)
	assert.True(t, out.Upgraded)
	assert.Contains(t, out.Why, "missing in the cluster: ConfigMap "+w.ns+"/d8a-shop-config")
	assert.Equal(t, "1 superseded, 2 deployed", standing(w.history()))

	w.make(strings.Replace(config, `"1"`, `"by hand"`, 1), "kubectl-edit")
	w.upgrade(config + deployment("d8a-shop-web", ""))
	value, _, _ = unstructured.NestedString(w.get("v1", "ConfigMap", "d8a-shop-config").Object, "data", "a")
	assert.Equal(t, "1", value, "a necessary upgrade restores all objects")

	w.mark(common.StatusFailed)
	out = w.upgrade(config + deployment("d8a-shop-web", ""))
	assert.Equal(t, "the last revision, 3, is failed", out.Why)
	assert.True(t, out.Deployed)
}

func clusterWrite() cluster.WriteOptions { return cluster.WriteOptions{} }
