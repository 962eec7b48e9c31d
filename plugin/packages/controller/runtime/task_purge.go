package runtime

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// orphanResources is the name of the value that lists the kinds of objects to delete when
// an application is uninstalled.
const orphanResources = "orphanResources"

const reasonPurgeFailed = "PurgeFailed"

// purgeOrphans deletes objects that remain after the release was uninstalled.
func (r *Runtime) purgeOrphans(a *app) task {
	return task{name: "Purge", of: status.ManifestsApplied, reason: reasonPurgeFailed, clears: true, do: func(ctx context.Context) error {
		v := r.view(a)
		if v.loaded == nil {
			return nil
		}
		if err := r.forceSettings(ctx, a, v); err != nil {
			return err
		}
		list, ok := v.loaded.Values()[orphanResources]
		if !ok || list == nil {
			return nil
		}
		return r.Orphans.Purge(ctx, a.namespace, a.instance, list)
	}}
}
