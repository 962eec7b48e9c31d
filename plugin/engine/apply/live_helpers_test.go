package apply

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// The live tests of this package need a real control plane with controllers and nodes, since they
// check its behaviour. TAZUNA_TEST_KUBECONFIG selects it, see test/controlplane. Each test has its
// own namespace and manifest.

// testbed holds the namespace and the manifest of one test.
type testbed struct {
	t        *testing.T
	client   *cluster.Client
	store    *state.Store
	manifest string
	ns       string
	policy   Policy
	planned  planner.Policy
	executor func(*Executor)

	mu     sync.Mutex
	events []Event
}

func formatUserAgent(namespace string) string { return "kubectl-tazuna/test (" + namespace + ")" }

func newTestbed(t *testing.T) *testbed {
	t.Helper()
	file := os.Getenv("TAZUNA_TEST_KUBECONFIG")
	if file == "" {
		t.Skip("needs a control plane: run `make test`")
	}
	flags := cluster.Flags()
	cache := t.TempDir()
	flags.KubeConfig, flags.CacheDir = &file, &cache
	namespace := fmt.Sprintf("apply-%x", rand.Uint32())
	client, err := cluster.Connect(cluster.Options{
		Getter: flags, UserAgent: formatUserAgent(namespace), FieldManager: "tazuna", CacheDir: cache,
	})
	require.NoError(t, err)
	w := &testbed{
		t: t, client: client, ns: namespace,
		store:  &state.Store{Client: client, Identity: state.Identity{User: "alice", Host: "laptop", PID: os.Getpid()}, Wait: time.Minute},
		policy: withoutLimits(DefaultPolicy(true)), planned: planner.ManifestPolicy(),
	}
	w.manifest = w.ns
	w.policy.ObjectTimeout = 2 * time.Minute
	w.planned.Prune, w.planned.PruneProtected = true, true
	t.Cleanup(w.cleanUp)
	return w
}

// cleanUp deletes the namespace without waiting, since the deletion takes 5 s.
func (w *testbed) cleanUp() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_ = w.client.Delete(ctx, w.mapping("v1", "Namespace"), "", w.ns, cluster.DeleteOptions{})
	_ = w.client.Delete(ctx, w.mapping("v1", "ConfigMap"), state.Namespace, state.StateName(w.manifest), cluster.DeleteOptions{})
}

func (w *testbed) mapping(apiVersion, kind string) cluster.Mapping {
	gvk := (&unstructured.Unstructured{Object: map[string]any{"apiVersion": apiVersion, "kind": kind}}).GroupVersionKind()
	m, err := w.client.Mapping(w.t.Context(), gvk.GroupKind(), gvk.Version)
	require.NoError(w.t, err)
	return m
}

// docs fills in the namespace and a name that no other test has.
func (w *testbed) docs(text string) string {
	return strings.NewReplacer("NS", w.ns, "ID", strings.TrimPrefix(w.ns, "apply-")).Replace(text)
}

func (w *testbed) namespace() string {
	return w.docs("{apiVersion: v1, kind: Namespace, metadata: {name: NS}}")
}

// make creates an object as another user would.
func (w *testbed) make(text, manager string) *unstructured.Unstructured {
	w.t.Helper()
	set, err := yamlio.Load(strings.NewReader(w.docs(text)), "test.yaml")
	require.NoError(w.t, err)
	var last *unstructured.Unstructured
	for _, o := range set.Objects {
		m := w.mapping(o.GVK().GroupVersion().String(), o.GVK().Kind)
		last, err = w.client.Apply(w.t.Context(), m, o.Body, cluster.ApplyOptions{Manager: manager, Force: true})
		require.NoError(w.t, err)
	}
	return last
}

func (w *testbed) get(apiVersion, kind, name string) *unstructured.Unstructured {
	w.t.Helper()
	m := w.mapping(apiVersion, kind)
	u, err := w.client.Get(w.t.Context(), m, w.ns, name)
	if apierrors.IsNotFound(err) {
		return nil
	}
	require.NoError(w.t, err)
	return u
}

func (w *testbed) patch(apiVersion, kind, name, subresource, patch string) {
	w.t.Helper()
	_, err := w.client.Patch(w.t.Context(), w.mapping(apiVersion, kind), w.ns, name, types.MergePatchType, []byte(patch),
		cluster.WriteOptions{Manager: "another", Subresource: subresource})
	require.NoError(w.t, err)
}

// plan compares documents with the cluster and the record.
func (w *testbed) plan(text string) *planner.Result {
	w.t.Helper()
	set, err := yamlio.Load(strings.NewReader(w.docs(text)), "test.yaml")
	require.NoError(w.t, err)
	record, err := w.store.Read(w.t.Context(), state.Address{Manifest: w.manifest})
	require.NoError(w.t, err)
	inputs := planner.Inputs{Manifests: []planner.Input{{Manifest: w.manifest, Objects: set.Objects, Record: record}}, RuleList: planner.ManifestRules()}
	p, err := planner.Planner{Cluster: w.client, Policy: w.planned}.Plan(w.t.Context(), inputs)
	require.NoError(w.t, err)
	return p
}

// apply plans and runs.
func (w *testbed) apply(text string) Result {
	w.t.Helper()
	p := w.plan(text)
	return w.run(w.t.Context(), p)
}

func (w *testbed) run(ctx context.Context, planned *planner.Result) Result {
	w.t.Helper()
	p := planned.Plan
	graph, err := order.ForPlan(p.Objects, nil)
	require.NoError(w.t, err)
	session, err := w.store.Begin(w.t.Context(), state.Address{Manifest: w.manifest}, "apply")
	require.NoError(w.t, err)
	defer func() { _ = session.End(context.WithoutCancel(ctx)) }()
	w.events = nil
	e := &Executor{
		Client: w.client, Sessions: map[string]Session{w.manifest: session}, Policy: w.policy,
		Planner: planned,
		Events: func(e Event) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.events = append(w.events, e)
		},
	}
	if w.executor != nil {
		w.executor(e)
	}
	result, err := e.Run(ctx, p, graph)
	require.NoError(w.t, err)
	return result
}

// applyUntil applies documents. It uses up Policy.ObjectTimeout when the events of each named object
// contain its text.
func (w *testbed) applyUntil(texts map[string]string, documents string) Result {
	w.t.Helper()
	c := fixture.RunningClock(w.t.Context())
	timeOut := sync.OnceFunc(func() { c.Step(w.policy.ObjectTimeout) })
	defer func() { w.executor = nil }()
	w.executor = func(e *Executor) {
		collect := e.Events
		e.Clock, e.Heartbeat = c, 50*time.Millisecond
		e.Events = func(event Event) {
			collect(event)
			if event.Type != EventProgress { // the time limit of a wait starts after its first event
				return
			}
			for name, text := range texts {
				if !strings.Contains(w.reasons(name), text) {
					return
				}
			}
			timeOut()
		}
	}
	begun := time.Now()
	r := w.apply(documents)
	require.Less(w.t, time.Since(begun), w.policy.ObjectTimeout, "no such events before the time limit: %v", texts)
	return r
}

// requireEmpty checks that nothing is left to do.
func (w *testbed) requireEmpty(text string) {
	w.t.Helper()
	p := w.plan(text)
	for _, o := range p.Objects {
		require.Equal(w.t, plan.OpNone, o.Op, "%s: %v %s", o.Ref, o.Differences, o.Reason)
	}
}

func (w *testbed) reasons(name string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	var all []string
	for _, e := range w.events {
		if e.Name == name {
			all = append(all, string(e.Type)+" "+e.Reason)
		}
	}
	return strings.Join(all, "\n")
}
