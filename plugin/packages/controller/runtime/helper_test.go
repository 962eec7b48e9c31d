//go:build unix

package runtime

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/follow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/health"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/live"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/orphans"
)

// The live tests need a real control plane with controllers and nodes, see
// test/controlplane. TAZUNA_TEST_KUBECONFIG names its kubeconfig. Each test has its own
// namespace.

// patience limits how long a test waits for an expected change.
const patience = 90 * time.Second

// testbed is a controller with its own namespace and packages on disk.
type testbed struct {
	t       *testing.T
	client  *cluster.Client
	ns      string
	dir     string // directory of the runtime
	journal string // output of hooks
	// journalRead is how much of the journal hooksRan has returned.
	journalRead int
	bundles     map[string]string
	// settings for the next start
	retry queue.Retry
	limit time.Duration
	// hang is the timeout for downloads that never end. If 0, all downloads end.
	hang time.Duration
	// signs makes the controller sign its revisions. wrap replaces its Releases, unless it is nil.
	signs bool
	wrap  func(Releases) Releases

	*Runtime
	store *status.Store
	stop  func()

	mu      sync.Mutex
	changed map[string]int
	fails   error // error of downloads
	logged  strings.Builder
}

// Bundle implements Bundles.
func (w *testbed) Bundle(ctx context.Context, _ api.RegistrySpec, name, version string) (*source.Package, error) {
	w.mu.Lock()
	dir, ok := w.bundles[name+" "+version]
	fails := w.fails
	w.mu.Unlock()
	switch {
	case w.hang > 0:
		<-ctx.Done()
		return nil, context.Cause(ctx)
	case fails != nil:
		return nil, fails
	case !ok:
		return nil, fmt.Errorf("version %s of %s not found", version, name)
	}
	return source.Opener{}.Open(ctx, dir)
}

// Write stores the log.
func (w *testbed) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.logged.Write(line)
}

func (w *testbed) log() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.logged.String()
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
	client, err := cluster.Connect(cluster.Options{Getter: flags, FieldManager: "tazuna-packages", CacheDir: cache})
	require.NoError(t, err)
	w := &testbed{
		t: t, client: client, ns: fmt.Sprintf("run-%x", rand.Uint32()), dir: t.TempDir(), bundles: map[string]string{},
		journal: filepath.Join(t.TempDir(), "journal"), retry: queue.Retry{First: 300 * time.Millisecond, Max: time.Second},
	}
	w.create(fmt.Sprintf("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", w.ns))
	t.Cleanup(func() {
		if w.stop != nil {
			w.stop()
		}
		if t.Failed() {
			t.Log(w.log())
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_ = client.Delete(ctx, w.mapping("v1", "Namespace"), "", w.ns, cluster.DeleteOptions{})
	})
	return w
}

// useNamespace replaces the namespace by one with a fixed name. It waits until that of an earlier
// test is deleted.
func (w *testbed) useNamespace(name string) {
	w.t.Helper()
	namespaces := w.mapping("v1", "Namespace")
	require.NoError(w.t, w.client.Delete(w.t.Context(), namespaces, "", w.ns, cluster.DeleteOptions{}))
	require.Eventually(w.t, func() bool {
		_, err := w.client.Create(w.t.Context(), namespaces, map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}}, cluster.WriteOptions{})
		return err == nil
	}, patience, 200*time.Millisecond)
	w.ns = name
}

// start starts a controller with the existing applications, and submits them.
func (w *testbed) start(all ...Desired) {
	w.t.Helper()
	w.begin(all...)
	for _, d := range all {
		require.NoError(w.t, w.Update(d))
	}
}

// begin starts a controller with the list of existing applications.
func (w *testbed) begin(all ...Desired) {
	w.t.Helper()
	w.changed = map[string]int{}
	w.store = status.NewStore(clock.RealClock{}, nil)
	log := slog.New(slog.NewTextHandler(w, nil))
	pool := &follow.Pool{Client: w.client}
	workloads := &health.Monitor{Pool: pool, Report: func(name string, c status.Condition) { w.store.Set(name, c) }}
	missing := &drift.Monitor{Cluster: w.client}
	service := &release.Service{Cluster: w.client, Limit: w.limit}
	if w.signs {
		service.KeyNamespace = w.ns
	}
	var releases Releases = service
	if w.wrap != nil {
		releases = w.wrap(service)
	}
	r, err := New(Options{
		Bundles: w, Releases: releases, Drift: missing,
		Orphans: &orphans.Purger{Cluster: w.client, Log: log}, Health: workloads,
		Hooks:   LiveHooks{Sink: &live.Sink{Client: w.client, Kinds: &live.Kinds{Discovery: w.client}}, Watches: pool},
		Cluster: &LiveCluster{Client: w.client}, Store: w.store, Dir: w.dir, Namespaces: []string{w.ns}, Retry: w.retry, Log: log, Download: w.hang,
		Run: instance.HookOptions{Env: hook.BaseEnv(os.Environ()), TempDir: w.t.TempDir()},
		Changed: func(name string) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.changed[name]++
		},
	})
	require.NoError(w.t, err)
	missing.Missing = r.ReportMissing
	require.NoError(w.t, workloads.Start(w.t.Context()))
	w.Runtime = r
	w.modules("ingress")
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	all = slices.Clone(all) // tests change their list while the runtime starts
	go func() { ended <- r.Run(ctx, all) }()
	w.stop = sync.OnceFunc(func() {
		cancel()
		assert.NoError(w.t, <-ended)
		workloads.Stop()
		assert.Zero(w.t, pool.Watches(), "no watch is left")
	})
}

// modules sets the enabled modules.
func (w *testbed) modules(names ...string) {
	f := ClusterInfo{Kubernetes: "v1.37.2", Platform: "v1.70.0", Bootstrapped: true, Modules: map[string]string{}}
	for _, name := range names {
		f.Modules[name] = "v1.2.0"
	}
	w.SetClusterInfo(f)
}

func (w *testbed) desired(name, version string) Desired {
	return Desired{Namespace: w.ns, Name: name, Repository: "main", Package: "store", Version: version}
}

func (w *testbed) update(d Desired) {
	w.t.Helper()
	require.NoError(w.t, w.Update(d))
}

// waitFor waits for a change by the controller.
func (w *testbed) waitFor(what string, is func() bool) {
	w.t.Helper()
	for deadline := time.Now().Add(patience); !is(); {
		if time.Now().After(deadline) {
			w.t.Log(w.Queues(""), w.Scheduler())
			require.FailNow(w.t, "timed out waiting until "+what)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func (w *testbed) condition(d Desired, of status.Type) status.Condition {
	known, _ := w.store.Get(d.InstanceName())
	return known.Get(of)
}

// ready waits until the desired version is applied and its workloads are running.
func (w *testbed) ready(d Desired) status.Internal {
	w.t.Helper()
	w.waitFor(d.InstanceName()+" is applied", func() bool {
		known, _ := w.store.Get(d.InstanceName())
		return known.Is(status.ManifestsApplied) && known.Is(status.Scaled) && known.Applied != nil &&
			known.Applied.Version == d.Version && w.Queues(d.InstanceName()).Queues[d.InstanceName()].Length == 0
	})
	known, _ := w.store.Get(d.InstanceName())
	return known
}

// waitRemoved waits until an application is removed.
func (w *testbed) waitRemoved(d Desired) {
	w.t.Helper()
	w.waitFor(d.InstanceName()+" is removed", func() bool {
		done, err := w.Remove(d)
		require.NoError(w.t, err)
		return done
	})
}

func (w *testbed) mapping(apiVersion, kind string) cluster.Mapping {
	gv, err := schema.ParseGroupVersion(apiVersion)
	require.NoError(w.t, err)
	m, err := w.client.Mapping(context.Background(), schema.GroupKind{Group: gv.Group, Kind: kind}, gv.Version)
	require.NoError(w.t, err)
	return m
}

// create creates objects as another user.
func (w *testbed) create(text string) {
	w.t.Helper()
	w.createAs("another-user", text)
}

func (w *testbed) createAs(manager, text string) {
	w.t.Helper()
	set, err := yamlio.Load(strings.NewReader(text), "test.yaml")
	require.NoError(w.t, err)
	for _, o := range set.Objects {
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

// data returns one key of a ConfigMap, or "".
func (w *testbed) data(name, key string) string {
	w.t.Helper()
	u := w.get("v1", "ConfigMap", name)
	if u == nil {
		return ""
	}
	text, _, err := unstructured.NestedString(u.Object, "data", key)
	require.NoError(w.t, err)
	return text
}

func (w *testbed) revision(d Desired) *release.Revision {
	w.t.Helper()
	last, err := w.Releases.Latest(w.t.Context(), d.Namespace, d.Name)
	require.NoError(w.t, err)
	return last
}

// hooksRan returns the names of the hooks that ran since the last call.
func (w *testbed) hooksRan() string {
	w.t.Helper()
	data, err := os.ReadFile(w.journal)
	if os.IsNotExist(err) {
		return ""
	}
	require.NoError(w.t, err)
	since := w.journalRead
	w.journalRead = len(data)
	return strings.Join(strings.Fields(string(data[since:])), " ")
}

// shell returns a hook with a configuration and commands. It also records its name.
func (w *testbed) shell(name, config, do string) string {
	return "#!/bin/sh\nif [ \"$1\" = --config ]; then\ncat <<'END'\nconfigVersion: v1\n" + config + "\nEND\nexit 0\nfi\necho " + name + " >> " + w.journal + "\n" + do + "\n"
}

const (
	definition = `apiVersion: v1
type: Application
name: store
version: %s
requirements:
  modules:
    mandatory: [{name: ingress, constraint: ">= 1.2.0"}]
`
	settingsSchema = `type: object
properties:
  replicas: {type: integer, default: 1, minimum: 0, maximum: 3}
  token: {type: string, format: password}
`
	valuesSchema = `x-extend: {schema: settings.yaml}
type: object
properties:
  orphanResources:
    type: array
    default: [{kind: ConfigMap, version: v1}]
    items: {type: object, properties: {kind: {type: string}, version: {type: string}}}
  internal:
    type: object
    default: {}
    properties:
      peers: {type: integer, default: 0}
`
	templates = `apiVersion: apps/v1
kind: Deployment
metadata: {name: d8a-{{ .Application.Instance.Name }}-server}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: d8a-{{ .Application.Instance.Name }}}}
  template:
    metadata: {labels: {app: d8a-{{ .Application.Instance.Name }}}}
    spec: {containers: [{name: server, image: registry.example.com/server}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: d8a-{{ .Application.Instance.Name }}-config}
data:
  version: "{{ .Application.Package.Version }}"
  replicas: "{{ .Values.replicas }}"
  peers: "{{ .Values.internal.peers }}"
`
)

// pack creates a version of the package "store". files replace its default files. An empty
// file is left out.
func (w *testbed) pack(version string, files map[string]string) {
	w.t.Helper()
	dir := w.t.TempDir()
	all := map[string]string{
		"package.yaml": fmt.Sprintf(definition, version), "templates/all.yaml": templates,
		"openapi/settings.yaml": settingsSchema, "openapi/values.yaml": valuesSchema,
		"hooks/start.sh":  w.shell("start", "onStartup: 1", ""),
		"hooks/before.sh": w.shell("before", "beforeHelm: 1", ""),
		"hooks/after.sh":  w.shell("after", "afterHelm: 1", ""),
		"hooks/down.sh":   w.shell("beforeDelete", "beforeDeleteHelm: 1", ""),
		"hooks/gone.sh":   w.shell("afterDelete", "afterDeleteHelm: 1", ""),
		"hooks/peers.sh": w.shell("peers", `kubernetes: [{name: peers, apiVersion: v1, kind: ConfigMap, labelSelector: {matchLabels: {peer: "yes"}}, jqFilter: .metadata.name}]`,
			`n=$(grep -o '"filterResult"' $BINDING_CONTEXT_PATH | wc -l)
grep -q '"type":"Event"' $BINDING_CONTEXT_PATH && n=7
echo '{"op":"add","path":"/internal/peers","value":'$((n))'}' > $VALUES_JSON_PATCH_PATH`),
	}
	for name, text := range files {
		all[name] = text
	}
	for name, text := range all {
		if text == "" {
			continue
		}
		path := filepath.Join(dir, filepath.FromSlash(name))
		require.NoError(w.t, os.MkdirAll(filepath.Dir(path), 0o755))
		mode := os.FileMode(0o644)
		if strings.HasPrefix(name, "hooks/") {
			mode = 0o755
		}
		require.NoError(w.t, os.WriteFile(path, []byte(text), mode))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.bundles["store "+version] = dir
}
