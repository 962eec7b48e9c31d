package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// readHooks reads the ConfigMaps and Secrets that hooks are going to overwrite.
func (u *undo) readHooks(ctx context.Context) {
	reader := pods.NewReader(u.conn.client)
	u.liveHooks = map[object.Ref]map[string]any{}
	for _, m := range u.applied.Plan.Manifests {
		lasting := slice.Filter(u.charts.DescribeHooks(u.applied.Plan, m.Name), func(h history.Hook) bool { return h.ContentHash != "" })
		found := cluster.Map(lasting, func(h history.Hook) rollback.Live {
			body, err := reader.Get(ctx, h.Ref)
			return rollback.Live{Body: body, Err: err}
		})
		for i, h := range lasting {
			switch {
			case found[i].Err != nil: // the undo names it as not restored
				u.hooks = append(u.hooks, rollback.HookChange{Later: h.Entry(m.Name)})
			case found[i].Body != nil:
				u.liveHooks[h.Ref] = found[i].Body
				u.hooks = append(u.hooks, rollback.DescribeLiveHook(m.Name, h, found[i].Body, u.applied.set.newHasherForUndo()))
			}
		}
	}
}

// listHookChanges returns those of the hooks that have run.
func (u *undo) listHookChanges() []rollback.HookChange {
	return slice.Filter(u.hooks, func(h rollback.HookChange) bool { return slices.Contains(u.tx.outcome.Hooks, h.Later.Key.Ref()) })
}
