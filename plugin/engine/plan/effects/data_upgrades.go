package effects

import (
	"context"
	"path"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// findLastingUpgrades reports the upgrades that --atomic can't undo: an older program may not read what a new major
// version has written. An unreadable claim counts as bound.
func findLastingUpgrades(ctx context.Context, cv *clusterView) (out []finding) {
	if !cv.isAtomic {
		return nil
	}
	for _, c := range cv.ListChanges() {
		if !view.RunsContinuously(c.Ref) || !c.IsEdit() {
			continue
		}
		for _, container := range listUpgraded(c) {
			claim, isBound := cv.findBoundClaim(ctx, listWrittenBy(c, container))
			if isBound {
				out = append(out, warn(c.Ref, "gets the new major version %s, which may convert the data on PVC %s. --atomic can't undo that: "+
					"deploy this upgrade in a release of its own, without --atomic", path.Base(fields.TextAt(container, "image")), claim.Name))
			}
		}
	}
	return out
}

// listUpgraded returns the containers that get a higher major version, as they will be.
func listUpgraded(c *view.Change) []map[string]any {
	images := map[string]string{}
	for _, old := range kinds.Containers(kinds.PodSpec(c.Ref, c.Before)) {
		images[fields.TextAt(old, "name")] = fields.TextAt(old, "image")
	}
	return slice.Filter(kinds.Containers(kinds.PodSpec(c.Ref, c.After)), func(next map[string]any) bool {
		return report.RaisesMajorVersion(images[fields.TextAt(next, "name")], fields.TextAt(next, "image"))
	})
}

// listWrittenBy returns the claims that one container of a workload will write to.
func listWrittenBy(c *view.Change, container map[string]any) []object.Ref {
	alone := map[string]any{"containers": []any{container}, "volumes": kinds.PodSpec(c.Ref, c.After)["volumes"]}
	podSpec := fields.Path(slices.Concat(kinds.TemplatePath(c.Ref), []string{"spec"}))
	return kinds.ListWrittenClaims(c.Ref, fields.Set(c.After, podSpec, alone))
}

func (cv *clusterView) findBoundClaim(ctx context.Context, claims []object.Ref) (object.Ref, bool) {
	for _, ref := range claims {
		live, err := cv.ListBefore(ctx, kinds.PersistentVolumeClaim, ref.Namespace)
		if err != nil || kinds.IsBound(live[ref]) {
			return ref, true
		}
	}
	return object.Ref{}, false
}
