package effects

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findEarlyStops reports the workloads that are deleted before their successors start.
func findEarlyStops(_ context.Context, cv *clusterView) []finding {
	isRival := func(c *view.Change) bool { return !c.Handover.IsCurrentHolder }
	return cv.reportEarlyDeletions(isRival, "stops before %s starts: %s")
}

// findDeletedCurrentHolders reports the objects that are deleted before others take their hosts or node ports.
func findDeletedCurrentHolders(_ context.Context, cv *clusterView) []finding {
	isDeletedCurrentHolder := func(c *view.Change) bool {
		isScaler := c.Is(links.ListScalers()...) // its Pods keep serving
		return c.Handover.IsCurrentHolder && c.Op == plan.OpDelete && !isScaler
	}
	return cv.reportEarlyDeletions(isDeletedCurrentHolder, "is deleted before %s is written: %s")
}

// reportEarlyDeletions gives the format the successors and the reason.
func (cv *clusterView) reportEarlyDeletions(isSelected func(*view.Change) bool, format string) (out []finding) {
	for _, c := range slice.Filter(cv.ListChanges(), isSelected) {
		var causes []*view.Change
		var names []plan.EffectObject
		for _, o := range c.Handover.Successors {
			successor := cv.FindChange(o.Ref)
			if successor != nil {
				causes = append(causes, successor)
				names = append(names, plan.EffectObject(o.Ref))
			}
		}
		if len(causes) > 0 {
			out = append(out, warn(c.Ref, format, wording.List(names, maxNames), c.Handover.Shared).causedBy(causes...))
		}
	}
	return out
}

// stopsAllPodsFirst reports whether a rollout may stop all old Pods before a new one is ready.
func stopsAllPodsFirst(c *view.Change) bool {
	_, unavailable := readRollout(c)
	return unavailable >= c.CountPodsAfter()
}

// withOldStrategy returns the change of a workload that keeps the strategy of its rollouts.
func withOldStrategy(c *view.Change) *view.Change {
	strategy := fields.Path([]string{"spec", kinds.FindWorkload(c.Ref.GroupKind()).Strategy})
	return &view.Change{Object: c.Object, Before: c.Before, After: fields.Set(c.After, strategy, kinds.ReadStrategy(c.Before))}
}

// findWaitsForClaims reports the Deployments whose new Pod starts while an old one has a claim for one node. It leaves
// the second writers to their own type.
func findWaitsForClaims(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if !c.Is(kinds.Deployment) || !c.IsEdit() || !c.RestartsPods() || c.CountPodsBefore() == 0 || stopsAllPodsFirst(c) {
			continue
		}
		name, mode := cv.findKeptClaim(ctx, c)
		hasSecondWriter := mode == kinds.ReadWriteOnce && slices.Contains(c.ListOverlappedClaims(), kinds.NewClaimRef(c.Ref.Namespace, name))
		if name != "" && !hasSecondWriter {
			f := warn(c.Ref, "may wait for its own PVC %s, which is %s: the old Pod stays until a new one is ready. Use the strategy Recreate",
				name, mode)
			out = append(out, f.noteIf(!stopsAllPodsFirst(withOldStrategy(c))))
		}
	}
	return out
}

// findKeptClaim returns a claim for one node or one Pod that the old and the new Pods of a workload use. An
// unreadable claim doesn't count, so that --fail-on restart needs no further right.
func (cv *clusterView) findKeptClaim(ctx context.Context, c *view.Change) (name, mode string) {
	before := kinds.ListClaimUses(c.Ref, c.Before)
	for _, use := range kinds.ListClaimUses(c.Ref, c.After) {
		if !slices.ContainsFunc(before, func(old kinds.ClaimUse) bool { return old.Name == use.Name }) {
			continue
		}
		claim, err := cv.FindAfter(ctx, newRef(kinds.PersistentVolumeClaim, c.Ref.Namespace, use.Name))
		mode := kinds.FindExclusiveMode(claim)
		if err == nil && mode != "" {
			return use.Name, mode
		}
	}
	return "", ""
}
