package runtime

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// download stores the bundle of the desired version on disk.
func (r *Runtime) download(a *app) task {
	return task{name: "Download", of: status.ReadyOnFilesystem, reason: status.ReasonDownloadFailed, do: func(ctx context.Context) error {
		d := r.view(a).desired
		dir, err := r.fetch(ctx, d)
		if err != nil {
			return err
		}
		r.set(func() { a.dir = dir })
		r.Store.Set(a.name, status.True(status.ReadyOnFilesystem))
		return nil
	}}
}

// fetch downloads a bundle. If that fails, it uses the bundle of an earlier download,
// because published versions don't change.
func (r *Runtime) fetch(ctx context.Context, d Desired) (string, error) {
	within, cancel := context.WithTimeoutCause(ctx, r.Download, fmt.Errorf("the bundle download timed out after %s",
		r.Download))
	defer cancel()
	now := r.Clock.Now()
	queue.SetActivity(ctx, report.Activity{
		What:  "the download of " + d.Version,
		Since: now,
		Until: now.Add(r.Download),
	})
	p, err := r.Bundles.Bundle(within, d.Registry, d.Package, d.Version)
	if err == nil {
		return r.disk.put(d, p)
	}
	dir, ok := r.disk.find(d)
	if ok && ctx.Err() == nil {
		r.Log.Warn("using the previously downloaded bundle", "application", d.InstanceName(), "error", err.Error())
		return dir, nil
	}
	return "", err
}
