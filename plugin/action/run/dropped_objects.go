package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// markDropped sets planner.Input.Dropped for the charts of a run without --prune. It returns the reason if the files
// may be incomplete, so that all objects stay.
func (f *builtFiles) markDropped(ctx context.Context, user planner.Policy) (whyKept string) {
	if !user.PrunesDropped || user.Prune || f.conn.loaded.CheckMayPrune(f.set.records) != nil {
		return ""
	}
	var charts []*planner.Input
	for i, in := range f.set.manifests {
		if f.mayDropObjects(in) {
			charts = append(charts, &f.set.manifests[i])
		}
	}
	if len(charts) == 0 {
		return ""
	}
	if whyKept = f.explainNoPruning(user.ChangeNamespace).Reason; whyKept != "" {
		return whyKept
	}
	histories := make([]*history.History, len(charts))
	readErrs := cluster.TryEachBounded(cluster.DefaultMaxRequests, charts, func(i int, in *planner.Input) (err error) {
		histories[i] = &history.History{}
		if in.Record.Exists {
			histories[i], err = f.conn.lookup.ReadHistory(ctx, in.Record)
		}
		return err
	})
	for i, in := range charts {
		if readErrs[i] != nil {
			f.set.remarks.Add(plan.NotChecked(plan.TypeDeletion,
				"manifest %s: not checked: which objects its chart has just dropped, so they stay: %v", in.Manifest, readErrs[i]).In(in.Manifest))
			continue
		}
		in.Dropped = releases.ListRemoved(*in).Intersection(releases.ListDeployed(histories[i], in.Releases))
	}
	return ""
}

// mayDropObjects reports whether a manifest of charts may lack objects of its record, or of a release of Helm.
func (f *builtFiles) mayDropObjects(in planner.Input) bool {
	declared, _ := f.conn.loaded.File.FindManifest(in.Manifest) // a removed manifest has no type
	isChart := declared.Type == builder.TypeHelm || declared.Type == builder.TypeHelmfile
	if !isChart || in.Unselected || in.Record == nil {
		return false
	}
	isListed := func(key helm.Key) bool { return f.helmReleases[key] > 0 }
	return len(releases.ListRemoved(in)) > 0 || slices.ContainsFunc(in.Releases, isListed)
}

// spareForbidden is the planner.Spare that leaves the objects over which the user may not delete.
func (conn *connection) spareForbidden(ctx context.Context, deletions []*plan.Object) map[object.Ref]string {
	spared := map[object.Ref]string{}
	for ref := range conn.findForbiddenDeletions(ctx, deletions) {
		spared[ref] = "you may not delete it"
	}
	return spared
}
