package serve

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/runtime"
)

// DevRuntime runs a package from a directory as a controller does, but without an Application.
type DevRuntime struct {
	*runtime.Runtime
	dir atomic.Pointer[string]
}

// RunDevRuntime calls use with a running DevRuntime. It outlives ctx until use returns, so that
// use can still uninstall.
func RunDevRuntime(ctx context.Context, o Options, warn func(string), use func(*DevRuntime) error) error {
	version, err := o.Client.ServerVersion(ctx)
	if err != nil {
		return err
	}
	g := &DevRuntime{}
	w := newWorker(o, func(string) {})
	if err := w.newRuntime(nil, g); err != nil {
		return err
	}
	g.Runtime = w.Runtime
	w.Guest = true
	w.ShowsSecrets = o.ShowsSecrets
	w.releases.IsDev = true
	g.SetClusterInfo(runtime.ClusterInfo{Kubernetes: version.GitVersion, Bootstrapped: true})
	defer o.Render.Close()
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx, nil) }()
	var background sync.WaitGroup
	background.Go(func() { w.watchDevHealth(ctx) })
	background.Go(func() {
		if err := debug.Serve(ctx, o.Socket, w.Runtime, nil); err != nil {
			warn("the debug commands can't reach this instance: " + err.Error())
		}
	})
	err = use(g)
	stop()
	background.Wait()
	return errors.Join(err, <-ended)
}

// watchDevHealth reports on the workloads until ctx ends. The instance is applied even if they
// can't be watched.
func (w *worker) watchDevHealth(ctx context.Context) {
	defer w.health.Stop()
	if w.health.Start(ctx) == nil { // it only fails when ctx ends
		w.checkPods(ctx)
	}
}

// Install installs the files of a directory. They must not change afterwards.
func (g *DevRuntime) Install(d runtime.Desired, dir string) error {
	g.dir.Store(&dir)
	d.Edit = dir
	return g.Update(d)
}

// Bundle implements runtime.Bundles.
func (g *DevRuntime) Bundle(ctx context.Context, _ api.RegistrySpec, _, _ string) (*source.Package, error) {
	return source.Opener{}.Open(ctx, *g.dir.Load())
}

// Uninstall removes the instance, if it was installed, and waits for that.
func (g *DevRuntime) Uninstall(ctx context.Context, namespace, name string) error {
	if g.dir.Load() == nil {
		return nil
	}
	return wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(context.Context) (bool, error) {
		return g.Remove(runtime.Desired{Namespace: namespace, Name: name})
	})
}
