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
func (r *Runtime) uninstall(a *app) task {
	return task{name: "Uninstall", of: status.ManifestsApplied, reason: status.ReasonApplyManifestsFailed, clears: true, writes: true, do: func(ctx context.Context) error {
		r.Drift.Forget(a.name)
		r.Health.Forget(a.namespace, a.instance)
		return r.Releases.Uninstall(ctx, a.namespace, a.instance, r.reportWaiting(a))
	}}
}
