package serve

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/follow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/catalog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/health"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/runtime"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/live"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/orphans"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart/apart"
)

// Options configures a controller.
type Options struct {
	Client *cluster.Client
	// Config is for the watches of the application package kinds.
	Config *rest.Config
	// Dir is the directory for bundles.
	Dir string
	// CacheDir is the cache for downloads from registries. If empty, nothing is cached.
	CacheDir string
	// Socket is the path of the debug socket. An empty path disables the socket.
	Socket string
	// Namespaces are the namespaces whose Applications are managed. If empty, all are.
	Namespaces []string
	// PlatformVersion is checked against requirements on the platform.
	PlatformVersion string
	SystemNamespace string
	LeaderElection  bool
	// InstallDefinitions applies the CustomResourceDefinitions at the start.
	InstallDefinitions            bool
	MetricsAddress, HealthAddress string
	// ApplyLimit is the timeout of one apply. It defaults to release.DefaultLimit.
	ApplyLimit time.Duration
	// DriftInterval is the minimum time between two checks for changes that no watch
	// reports: missing objects, the version of Kubernetes and its kinds. It defaults to
	// drift.Period.
	DriftInterval time.Duration
	// Timing is passed to the controller. Zero fields take its defaults.
	Timing controller.Timing
	Hooks  instance.HookOptions
	// Render is the command and the limits for rendering templates in a separate process.
	Render *apart.Renderer
	// SettingsLimit is the limit for the settings of each namespace, in bytes. 0 means no
	// limit.
	SettingsLimit int64
	// Admission configures the webhook for Applications.
	Admission Admission
	UserAgent string
	// Version is the program version for the leader's Lease. It may be empty.
	Version string
	// Pod is the name of the controller's own Pod, for the leader's Lease. It may be empty.
	Pod string
	Log *slog.Logger
	// Lines keeps the latest lines of Log for queries. It may be nil.
	Lines *journal.Journal
	// Ready is called once, when this process is the leader and answers. It may be nil.
	Ready func()
	// Masker is that of the process.
	Masker mask.Masker
	// ShowsSecrets is that of runtime.Options. Only RunDevRuntime reads it.
	ShowsSecrets bool
}

// Run runs the controller until the context ends.
func Run(ctx context.Context, o Options) (err error) {
	changes := &controller.Changes{}
	w := newWorker(o, changes.Changed)
	scratch, err := runtime.OpenScratch(o.Dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, scratch.Close()) }()
	w.scratch = scratch
	catalogs := catalog.Options{CacheDir: o.CacheDir, TempDir: scratch.Dir(), UserAgent: o.UserAgent, Warn: w.warn}
	if err := w.newRuntime(changes.Changed, runtime.Catalogs{Options: catalogs}); err != nil {
		return err
	}
	if err := w.setLeaderLabel(ctx, false); err != nil {
		return err
	}
	o.Timing.Look = o.DriftInterval
	return controller.Run(ctx, controller.Options{
		Config:        o.Config,
		Runtime:       w,
		Store:         w.store,
		Changes:       changes,
		ForgetKinds:   o.Client.ForgetKinds,
		Timing:        o.Timing,
		FindInstalled: w.findInstalled,
		Queues:        func() queue.Dump { return w.Queues("") },
		Open: func(spec api.RegistrySpec) (catalog.Catalog, error) {
			return catalog.Open(spec, catalogs)
		},
		Quota:              w.quota,
		Namespaces:         o.Namespaces,
		PlatformVersion:    o.PlatformVersion,
		SystemNamespace:    o.SystemNamespace,
		Version:            o.Version,
		Pod:                o.Pod,
		LeaderElection:     o.LeaderElection,
		InstallDefinitions: o.InstallDefinitions,
		MetricsAddress:     o.MetricsAddress,
		HealthAddress:      o.HealthAddress,
		Log:                o.Log,
		Masker:             o.Masker,
	}, nil)
}

// worker is the Runtime together with everything that runs only on the leader.
type worker struct {
	*runtime.Runtime
	options Options
	store   *status.Store
	pool    *follow.Pool
	health  *health.Monitor
	scratch *runtime.Scratch
	// releases gets its key when this process becomes the leader, before the first use.
	releases *release.Service
	hasKey   chan struct{}
	quota    *controller.SettingsQuota
}

func newWorker(o Options, changed func(name string)) *worker {
	w := &worker{options: o, hasKey: make(chan struct{}), quota: &controller.SettingsQuota{Limit: o.SettingsLimit}}
	w.store = status.NewStore(clock.RealClock{}, changed)
	w.pool = &follow.Pool{Client: o.Client, Panicked: func(cause any, stack []byte) {
		o.Log.Error("an event was lost because its handler panicked", "cause", mask.PanicText(cause), "stack", string(stack))
	}}
	w.health = &health.Monitor{
		Pool:       w.pool,
		Namespaces: o.Namespaces,
		Report:     func(name string, c status.Condition) { w.store.Set(name, c) },
	}
	return w
}

func (w *worker) warn(text string) { w.options.Log.Warn(text) }

// newRuntime creates the Runtime.
func (w *worker) newRuntime(changed func(name string), bundles runtime.Bundles) error {
	o := w.options
	monitor := &drift.Monitor{
		Cluster: o.Client,
		Random:  rand.N[time.Duration],
		Every:   o.DriftInterval,
		Failed:  func(err error) { o.Log.Warn("can't check for missing objects", "error", err.Error()) },
	}
	w.releases = &release.Service{
		Cluster:      o.Client,
		Limit:        o.ApplyLimit,
		RestoreEvery: o.DriftInterval,
		Namespaces:   o.Namespaces,
		Warn:         func(name, text string) { o.Log.Warn("release", "application", name, "warning", text) },
	}
	made, err := runtime.New(runtime.Options{
		Bundles:  bundles,
		Releases: w.releases,
		Drift:    monitor,
		Orphans:  &orphans.Purger{Cluster: o.Client, Log: o.Log},
		Health:   w.health,
		Hooks: runtime.LiveHooks{
			Sink: &live.Sink{
				Client:  o.Client,
				Kinds:   &live.Kinds{Discovery: o.Client},
				Manager: controller.FieldManager,
			},
			Watches: w.pool,
		},
		Cluster:    &runtime.LiveCluster{Client: o.Client, Warn: w.warn},
		Engine:     o.Render.Render,
		Store:      w.store,
		Changed:    changed,
		Dir:        o.Dir,
		Scratch:    w.scratch,
		Namespaces: o.Namespaces,
		Run:        o.Hooks,
		Log:        o.Log,
		Lines:      o.Lines,
		Masker:     o.Masker,
	})
	if err != nil {
		return err
	}
	monitor.Missing = made.ReportMissing
	w.Runtime = made
	return nil
}

// Run runs while this process is the leader.
func (w *worker) Run(ctx context.Context, applications []runtime.Desired) error {
	if err := w.signRecords(ctx); err != nil {
		return err
	}
	close(w.hasKey)
	if err := w.health.Start(ctx); err != nil {
		if ctx.Err() != nil {
			return nil // the process ends before it has started
		}
		return err
	}
	defer w.health.Stop()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go w.checkPods(ctx)
	ready := make(chan struct{})
	answered := make(chan error, 1)
	go func() { answered <- w.serveDebugSocket(ctx, cancel, func() { close(ready) }) }()
	select {
	case err := <-answered:
		return err // without the debug socket, the controller doesn't start
	case <-ready:
	}
	admitted := make(chan error, 1)
	go func() {
		defer cancel() // without the webhook, invalid Applications would be accepted
		admitted <- w.serveWebhook(ctx)
	}()
	w.markReady()
	err := w.Runtime.Run(ctx, applications)
	w.options.Render.Close()
	cancel()
	return errors.Join(err, <-answered, <-admitted)
}

// checkPods looks for failing Pods until ctx ends.
func (w *worker) checkPods(ctx context.Context) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		w.health.CheckPods(ctx, pods.NewReader(w.options.Client))
	}, health.PodInterval)
}

func (w *worker) findInstalled(ctx context.Context, app *api.Application) (string, error) {
	select {
	case <-w.hasKey:
		return w.releases.FindInstalledVersion(ctx, app)
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// serveDebugSocket runs the debug socket. If it fails, the controller stops.
func (w *worker) serveDebugSocket(ctx context.Context, end func(), ready func()) error {
	if w.options.Socket == "" {
		ready()
		<-ctx.Done()
		return nil
	}
	defer end()
	return debug.Serve(ctx, w.options.Socket, w.Runtime, ready)
}

func (w *worker) markReady() {
	w.options.Log.Info("ready", "socket", w.options.Socket)
	if w.options.Ready != nil {
		w.options.Ready()
	}
}
