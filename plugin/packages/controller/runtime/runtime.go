package runtime

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/recording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
)

// Options configures a Runtime. All interfaces are required.
type Options struct {
	Bundles  Bundles
	Releases Releases
	Drift    Drift
	Orphans  Orphans
	Health   Health
	Hooks    Hooks
	Cluster  Cluster
	Store    *status.Store
	// Changed is called when Remove would return another result. It must not block.
	Changed func(name string)

	// Dir is the directory for bundles.
	Dir string
	// Scratch must be on the same file system as Dir. If nil, the Runtime creates its own.
	Scratch *Scratch
	// Namespaces are the namespaces that the Runtime manages. If empty, it manages all. It
	// never touches releases in other namespaces.
	Namespaces []string
	// Guest leaves the releases of other applications alone, so that a controller can run too. It
	// also treats the requirements of packages as met.
	Guest bool
	// ShowsSecrets unmasks the results of Acts and RenderError, which only a guest has. Nothing else obeys it.
	ShowsSecrets bool
	// Run sets the permissions, environment and limits of hooks.
	Run instance.HookOptions

	Clock clock.Clock // defaults to the system clock
	Retry queue.Retry // defaults to queue.DefaultRetry
	Log   *slog.Logger
	// Lines keeps the latest lines of Log for queries. It may be nil.
	Lines *journal.Journal
	// Shutdown limits how long tasks may take to stop. It defaults to DefaultShutdown.
	Shutdown time.Duration
	// Engine renders charts within limits. If nil, this process renders them without
	// limits.
	Engine render.Engine
	// Download limits the download of a bundle. It defaults to DefaultDownload.
	Download time.Duration
	// Masker is that of the process.
	Masker mask.Masker
}

// DefaultDownload limits the download of a bundle. It ends downloads from a registry that
// sends hardly any data.
const DefaultDownload = 30 * time.Minute

// DefaultShutdown limits how long tasks may take to stop when the controller stops.
const DefaultShutdown = 25 * time.Second

// Runtime runs applications. It is safe for concurrent use. Except for Run, its methods
// don't wait for the work that they start.
type Runtime struct {
	Options
	queues   *queue.Set
	bundles  instance.BundleCache
	disk     *disk
	recorded recording.Store
	// ctx is the parent context of all operations.
	ctx  context.Context //nolint:containedctx // operations outlive the calls that begin them
	stop context.CancelCauseFunc

	// mu is never held during a blocking call.
	mu        sync.Mutex
	apps      map[string]*app
	removed   map[string]bool
	scheduler *schedule.Scheduler
	platform  Platform
}

// New returns a Runtime without applications.
func New(o Options) (*Runtime, error) {
	switch {
	case o.Bundles == nil, o.Releases == nil, o.Drift == nil, o.Orphans == nil, o.Health == nil, o.Hooks == nil, o.Cluster == nil, o.Store == nil:
		return nil, errors.New("runtime: Bundles, Releases, Drift, Orphans, Health, Hooks, Cluster and Store are required")
	case o.Dir == "":
		return nil, errors.New("runtime: a directory for bundles is required")
	}
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Retry == (queue.Retry{}) {
		o.Retry = queue.DefaultRetry()
	}
	if o.Shutdown == 0 {
		o.Shutdown = DefaultShutdown
	}
	if o.Download == 0 {
		o.Download = DefaultDownload
	}
	d, err := openDisk(o.Dir, o.Scratch)
	if err != nil {
		return nil, err
	}
	if o.Run.TempDir == "" {
		o.Run.TempDir = d.tempDir()
	}
	r := &Runtime{
		Options:   o,
		disk:      d,
		apps:      map[string]*app{},
		removed:   map[string]bool{},
		scheduler: schedule.New(),
		queues:    queue.New(queue.Options{Clock: o.Clock, Retry: o.Retry, Log: o.Log}),
	}
	r.ctx, r.stop = context.WithCancelCause(context.Background())
	return r, nil
}

// Run runs until the context ends and all its work has stopped. applications is the
// complete list: other releases are uninstalled, unless they have volume claims.
func (r *Runtime) Run(ctx context.Context, applications []Desired) error {
	watching, unwatch := context.WithCancel(ctx)
	var drifting sync.WaitGroup
	drifting.Go(func() { r.Drift.Run(watching) })
	cleanupErr := r.cleanUpAtStart(ctx, applications)
	if cleanupErr == nil {
		r.mu.Lock()
		r.dispatch(r.scheduler.Resume())
		r.mu.Unlock()
		<-ctx.Done()
	}
	if ctx.Err() != nil {
		cleanupErr = nil // the error is caused by the end of the context
	}
	unwatch()
	drifting.Wait()
	return errors.Join(cleanupErr, r.close())
}

// close stops all work.
func (r *Runtime) close() error {
	r.stop(&lifecycle.CanceledError{Cause: lifecycle.Stopped})
	ctx, cancel := context.WithTimeoutCause(context.Background(), r.Shutdown, fmt.Errorf("tasks did not stop within %s",
		r.Shutdown))
	defer cancel()
	err := r.queues.Close(ctx, &lifecycle.CanceledError{Cause: lifecycle.Stopped})
	r.mu.Lock()
	apps := make([]*app, 0, len(r.apps))
	for _, a := range r.apps {
		apps = append(apps, a)
	}
	r.mu.Unlock()
	for _, a := range apps {
		r.Health.Forget(a.namespace, a.instance)
		monitor := r.takeMonitor(a)
		if monitor != nil {
			monitor.Stop()
		}
		loaded := r.takeLoaded(a)
		if loaded != nil {
			err = errors.Join(err, loaded.Close())
		}
	}
	return errors.Join(err, r.disk.close())
}

// SetClusterInfo sets the properties of the cluster.
func (r *Runtime) SetClusterInfo(f ClusterInfo) {
	r.mu.Lock()
	defer r.mu.Unlock()
	events, err := f.set(r.scheduler)
	if err != nil {
		r.Log.Error("some modules are treated as disabled", "error", err.Error())
	}
	r.dispatch(events)
}

// SetPlatform sets the values for templates. A valid change starts a run of every application.
func (r *Runtime) SetPlatform(p Platform) {
	r.mu.Lock()
	defer r.mu.Unlock()
	isNew := r.platform.Err != nil || !object.Equal(r.platform.Values, p.Values)
	r.platform = p
	if p.Err == nil && isNew {
		for _, a := range r.apps {
			r.handle(a, lifecycle.NewPlatform, string(lifecycle.PlatformChanged))
		}
	}
}

// Update sets the desired state of an application. An unchanged state has no effect.
func (r *Runtime) Update(d Desired) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.removed, d.InstanceName())
	a := r.findOrAdd(d)
	if a.operations.IsRemoving() {
		return nil // the removal continues; an Application created afterwards is a new one
	}
	var before *lifecycle.Desired
	if a.isSubmitted {
		before = new(a.desired.lifecycleFields())
	}
	r.retry(a, d)
	a.desired = d
	a.isSubmitted = true
	r.reportMaintenance(a)
	for _, o := range lifecycle.Decide(before, d.lifecycleFields()) {
		r.handle(a, o.Event, o.Reason)
		r.forgetOldResults(a, lifecycle.Trigger(o.Reason))
	}
	return nil
}

// Keep restores the objects of an installed application whose desired version isn't available. It
// has no effect on an application that Update has started.
func (r *Runtime) Keep(d Desired) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, isKnown := r.apps[d.InstanceName()]
	a := r.findOrAdd(d)
	if a.machine.State() == lifecycle.Unloaded {
		isNew := !isKnown || a.desired.Maintenance != d.Maintenance
		a.desired = d
		if isNew {
			r.handle(a, lifecycle.VersionWaits, "")
		}
	}
}

// Remove starts to uninstall an application and reports whether that is finished. It may be
// called repeatedly.
func (r *Runtime) Remove(d Desired) (done bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.removed[d.InstanceName()] {
		return true, nil
	}
	a := r.findOrAdd(d)
	a.desired.KeepsData = a.desired.KeepsData || d.KeepsData
	r.retry(a, d)
	r.handle(a, lifecycle.Deleted, "")
	return false, nil
}

// findOrAdd returns the state of an application. The caller holds Runtime.mu.
func (r *Runtime) findOrAdd(d Desired) *app {
	a, ok := r.apps[d.InstanceName()]
	if !ok {
		a = newApp(d)
		r.apps[a.name] = a
		r.queues.Open(a.name)
	}
	return a
}

// retry runs the failed tasks of an application now, if the user has asked for that.
func (r *Runtime) retry(a *app, d Desired) {
	if d.Retry == a.desired.Retry {
		return
	}
	a.desired.Retry = d.Retry
	for name := range r.queues.Dump(a.name).Queues {
		if r.queues.Retry(name) {
			r.Log.Info("retry requested", "queue", name)
		}
	}
}

// reportMaintenance reports whether an application is in maintenance.
func (r *Runtime) reportMaintenance(a *app) {
	c := status.False(status.MaintenanceMode, "", "")
	if a.desired.Maintenance {
		c = status.TrueBecause(status.MaintenanceMode, "NoResourceReconciliation", "objects can be changed manually: nothing is applied")
	}
	r.Store.Set(a.name, c)
}
