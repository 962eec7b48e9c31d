package controller

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	testregistry "github.com/google/go-containerregistry/pkg/registry"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/pack"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/repository"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/catalog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// patience limits how long a test waits for an expected change.
const patience = 30 * time.Second

// stub is a Runtime that records its calls and reports what a test sets.
type stub struct {
	mu          sync.Mutex
	started     []Desired
	updates     map[string][]Desired
	removals    map[string]int
	removed     map[string]bool
	clusterInfo []ClusterInfo
	platform    Platform
	running     bool
}

func newStub() *stub {
	return &stub{updates: map[string][]Desired{}, removals: map[string]int{}, removed: map[string]bool{}}
}

func (s *stub) Run(ctx context.Context, applications []Desired) error {
	s.locked(func() { s.started, s.running = applications, true })
	<-ctx.Done()
	s.locked(func() { s.running = false })
	return nil
}

func (s *stub) Update(d Desired) error {
	s.locked(func() { s.updates[d.InstanceName()] = append(s.updates[d.InstanceName()], d) })
	return nil
}

func (s *stub) Remove(d Desired) (done bool, err error) {
	s.locked(func() { s.removals[d.InstanceName()]++; done = s.removed[d.InstanceName()] })
	return done, nil
}

func (*stub) Keep(Desired) {}

func (s *stub) SetClusterInfo(f ClusterInfo) {
	s.locked(func() { s.clusterInfo = append(s.clusterInfo, f) })
}

func (s *stub) SetPlatform(p Platform) { s.locked(func() { s.platform = p }) }

func (s *stub) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// last returns the last desired state of an application.
func (s *stub) last(name string) (d Desired, ok bool) {
	s.locked(func() {
		if all := s.updates[name]; len(all) > 0 {
			d, ok = all[len(all)-1], true
		}
	})
	return d, ok
}

// testbed is a running controller on the control plane that the environment names, with its
// own namespace and registry.
type testbed struct {
	t       *testing.T
	id      string
	config  *rest.Config
	client  client.Client
	runtime *stub
	store   *status.Store
	host    string
	temp    string
	stop    func()
	ended   chan error
}

func newTestbed(t *testing.T, change ...func(*Options)) *testbed {
	t.Helper()
	w := prepareWorld(t)
	w.stop = w.start(w.runtime, change...)
	return w
}

func prepareWorld(t *testing.T) *testbed {
	t.Helper()
	file := os.Getenv("TAZUNA_TEST_KUBECONFIG")
	if file == "" {
		t.Skip("needs a control plane: run `make test`")
	}
	config, err := clientcmd.BuildConfigFromFlags("", file)
	require.NoError(t, err)
	scheme, err := newScheme()
	require.NoError(t, err)
	w := &testbed{t: t, id: fmt.Sprintf("ctl-%x", time.Now().UnixNano()), config: config, runtime: newStub(), temp: t.TempDir()}
	w.client, err = client.New(config, client.Options{Scheme: scheme})
	require.NoError(t, err)
	require.NoError(t, w.client.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.id}}))
	t.Cleanup(w.cleanup)
	server := httptest.NewServer(testregistry.New(testregistry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	w.host = strings.TrimPrefix(server.URL, "http://")
	return w
}

// cleanup deletes all objects, including those with finalizers.
func (w *testbed) cleanup() {
	ctx := context.WithoutCancel(w.t.Context())
	apps := &api.ApplicationList{}
	assert.NoError(w.t, w.client.List(ctx, apps, client.InNamespace(w.id)))
	versions := &api.ApplicationPackageVersionList{}
	assert.NoError(w.t, w.client.List(ctx, versions, client.MatchingLabels{api.LabelRepository: w.id}))
	var all []client.Object
	for i := range apps.Items {
		all = append(all, &apps.Items[i])
	}
	for i := range versions.Items {
		all = append(all, &versions.Items[i])
	}
	all = append(all, &api.PackageRepository{ObjectMeta: metav1.ObjectMeta{Name: w.id}}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.id}})
	for _, o := range all {
		if len(o.GetFinalizers()) > 0 || o.GetName() == w.id && o.GetNamespace() == "" {
			err := w.client.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
			assert.NoError(w.t, client.IgnoreNotFound(err))
		}
		assert.NoError(w.t, client.IgnoreNotFound(w.client.Delete(ctx, o)))
	}
}

// start starts a controller and returns a function that stops it.
func (w *testbed) start(runtime Runtime, change ...func(*Options)) func() {
	w.t.Helper()
	changes := &Changes{}
	store := status.NewStore(clock.RealClock{}, changes.Changed)
	w.store = store
	o := Options{
		Config: rest.CopyConfig(w.config), Runtime: runtime, Store: store, Changes: changes,
		Open: func(spec api.RegistrySpec) (catalog.Catalog, error) {
			return catalog.Open(spec, catalog.Options{TempDir: w.temp, Retry: registry.Retry{Attempts: 1}})
		},
		Namespaces: []string{w.id}, SystemNamespace: w.id, InstallDefinitions: true, Log: slog.New(slog.DiscardHandler),
		Timing: Timing{RetryMin: 50 * time.Millisecond, RetryMax: time.Second, StatusPause: 10 * time.Millisecond, Youth: 2 * time.Second},
	}
	o.Config.QPS = -1
	for _, c := range change {
		c(&o)
	}
	ctx, cancel := context.WithCancel(w.t.Context())
	ready, ended := make(chan struct{}), make(chan error, 1)
	w.ended = ended
	go func() { ended <- Run(ctx, o, func() { close(ready) }) }()
	var once sync.Once
	stop := func() {
		once.Do(func() {
			cancel()
			assert.NoError(w.t, <-ended)
		})
	}
	w.t.Cleanup(stop)
	if o.LeaderElection {
		return stop
	}
	select {
	case <-ready:
	case err := <-ended:
		ended <- err
		require.NoError(w.t, errors.Join(err, errors.New("the controller ended")))
	case <-time.After(patience):
		require.Fail(w.t, "the controller is not ready")
	}
	return stop
}

func (w *testbed) root() registry.Reference {
	return registry.Reference{Host: w.host, Repository: "packages"}
}

func (w *testbed) push(name, version, more string) {
	w.t.Helper()
	w.pushWithSchema(name, version, more, "type: object\nproperties: {replicas: {type: integer, default: 1}}\n")
}

func (w *testbed) pushWithSchema(name, version, more, settings string) {
	w.t.Helper()
	dir := w.t.TempDir()
	require.NoError(w.t, os.MkdirAll(filepath.Join(dir, "openapi"), 0o755))
	for file, text := range map[string]string{
		"package.yaml":          "apiVersion: v1\ntype: Application\nname: " + name + "\n" + more,
		"openapi/settings.yaml": settings,
	} {
		require.NoError(w.t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644))
	}
	images, findings, err := pack.Build(os.DirFS(dir), pack.Options{Version: version})
	require.NoError(w.t, err, findings)
	c, err := registry.New(registry.Options{PlainHTTP: true})
	require.NoError(w.t, err)
	_, err = images.Push(w.t.Context(), repository.Repository{Client: c, Root: w.root()}, false)
	require.NoError(w.t, err)
}

// tag pushes an empty artifact.
func (w *testbed) tag(ref registry.Reference) {
	w.t.Helper()
	c, err := registry.New(registry.Options{PlainHTTP: true})
	require.NoError(w.t, err)
	_, err = c.Push(w.t.Context(), ref, registry.Image{Type: "application/vnd.test"}, registry.PushOptions{Overwrite: true})
	require.NoError(w.t, err)
}

func (w *testbed) create(o client.Object) {
	w.t.Helper()
	require.NoError(w.t, w.client.Create(w.t.Context(), o))
}

// repository creates the PackageRepository of this testbed.
func (w *testbed) repository() {
	w.t.Helper()
	w.create(&api.PackageRepository{
		ObjectMeta: metav1.ObjectMeta{Name: w.id},
		Spec:       api.PackageRepositorySpec{Registry: api.RegistrySpec{Repo: w.root().Name(), Scheme: "http"}},
	})
}

func (w *testbed) application(name, packageName, version string) *api.Application {
	return &api.Application{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.id, Name: name},
		Spec:       api.ApplicationSpec{PackageName: packageName, PackageVersion: version, PackageRepositoryName: w.id},
	}
}

// eventually waits until check returns "". Otherwise check describes the unmet expectation.
func eventually[T client.Object](w *testbed, o T, check func(T) string) T {
	w.t.Helper()
	missing := "not found"
	ok := assert.Eventually(w.t, func() bool {
		if err := w.client.Get(w.t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
			missing = err.Error()
			return false
		}
		missing = check(o)
		return missing == ""
	}, patience, 20*time.Millisecond)
	require.True(w.t, ok, "%s %s: %s", fmt.Sprintf("%T", o), o.GetName(), missing)
	return o
}

func (w *testbed) waitFor(what string, holds func() bool) {
	w.t.Helper()
	require.Eventually(w.t, holds, patience, 20*time.Millisecond, what)
}

func conditionText(all []metav1.Condition) string {
	var texts []string
	for _, c := range all {
		texts = append(texts, c.Type+"="+string(c.Status)+"("+c.Reason+": "+c.Message+")")
	}
	slices.Sort(texts)
	return strings.Join(texts, " ")
}

func wantCondition(all []metav1.Condition, want ...string) string {
	text := conditionText(all)
	for _, w := range want {
		if !strings.Contains(text, w) {
			return fmt.Sprintf("wanted %q in %q", w, text)
		}
	}
	return ""
}

// labelled selects the versions of a repository.
func labelled(repository string) client.MatchingLabels {
	return client.MatchingLabels{api.LabelRepository: repository}
}

// forget deletes a repository with all its versions, even if they are in use.
func (w *testbed) forget(p *api.PackageRepository) {
	ctx := context.WithoutCancel(w.t.Context())
	versions := &api.ApplicationPackageVersionList{}
	assert.NoError(w.t, w.client.List(ctx, versions, labelled(p.Name)))
	all := []client.Object{p}
	for i := range versions.Items {
		all = append(all, &versions.Items[i])
	}
	for _, o := range all {
		assert.NoError(w.t, client.IgnoreNotFound(w.client.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))))
		assert.NoError(w.t, client.IgnoreNotFound(w.client.Delete(ctx, o)))
	}
}

func (*stub) Requirements(string, bundle.Requirements) schedule.Decision {
	return schedule.Decision{Kind: schedule.Enable}
}
