package effects

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findTakeovers reports the objects of others whose values the run changes.
func findTakeovers(_ context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		switch {
		case !c.Ownership.OverwritesForeign:
		case c.Is(kinds.Secret) && len(plan.ListReplacedKeys(c.Before, c.After)) > 0:
			out = append(out, warn(c.Ref, "is in no record, and loses its live %s: give your Secret another name or the same values, or use --adopt",
				wording.List(plan.ListReplacedKeys(c.Before, c.After), maxNames)))
		default:
			out = append(out, warn(c.Ref, "isn't part of the release, which changes it and later deletes it: rename it in the chart, or use --adopt"))
		}
	}
	return out
}

// findForeignDeletions reports the objects that Helm deletes, although another release owns them now.
func findForeignDeletions(_ context.Context, cv *clusterView) (out []finding) {
	if !cv.plan.IsOfHelm {
		return nil
	}
	for _, c := range cv.ListChanges() {
		owner := helm.FindRelease(c.Live)
		isOfOther := owner != (helm.Key{}) && owner != cv.helmRelease
		if isOfOther && (c.Op == plan.OpDelete || c.Op == plan.OpReplace) {
			out = append(out, warn(c.Ref, "is deleted by Helm, although release %s in namespace %s owns it now%s",
				owner.Name, owner.Namespace, cv.adviseKeeping(c)))
		}
	}
	return out
}
