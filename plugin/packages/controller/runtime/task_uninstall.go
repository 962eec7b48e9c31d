package runtime

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
)

// reportWaiting reports which objects an uninstall waits for, so that users don't have to wait for
// its timeout to see them.
func (r *Runtime) reportWaiting(a *app) func([]release.Waiting) {
	return func(waiting []release.Waiting) {
		if len(waiting) == 0 {
			return
		}
		text := "waiting for the deletion of " + release.Names(waiting)
		r.Store.Set(a.name, status.False(status.ManifestsApplied, status.ReasonUninstalling, r.scrub(a, text)))
	}
}

// uninstall deletes the release without the package. Its hooks don't run and its orphans
// stay.
func (r *Runtime) uninstall(a *app, removeObjects uninstaller) task {
	return task{name: "Uninstall", of: status.ManifestsApplied, reason: status.ReasonApplyManifestsFailed, clears: true, writes: true, do: func(ctx context.Context) error {
		r.Drift.Forget(a.name)
		r.Health.Forget(a.namespace, a.instance)
		return removeObjects(ctx, a)
	}}
}

// uninstaller removes the objects of an application.
type uninstaller func(context.Context, *app) error

// deleteRelease is the uninstaller for a deleted Application. Only it deletes bound claims.
func (r *Runtime) deleteRelease(ctx context.Context, a *app) error {
	r.Store.SetKeptClaims(a.name, nil)
	return r.Releases.Uninstall(ctx, a.namespace, a.instance, r.reportWaiting(a))
}

// suspendRelease is the uninstaller for an Application that stays.
func (r *Runtime) suspendRelease(ctx context.Context, a *app) error {
	kept, err := r.Releases.Suspend(ctx, a.namespace, a.instance, r.reportWaiting(a))
	if err == nil {
		r.Store.SetKeptClaims(a.name, kept)
	}
	return err
}
