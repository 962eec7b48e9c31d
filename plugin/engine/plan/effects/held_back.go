package effects

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// FindHeldBack returns the changes that would break a link only because its other end is refused, each
// with the reason. A plan without refusals causes no request.
func (f Finder) FindHeldBack(ctx context.Context, p *plan.Plan) (map[*plan.Object]plan.Hold, error) {
	if !slices.ContainsFunc(p.Objects, isRefusedWrite) || !slices.ContainsFunc(p.Objects, view.IsChange) {
		return nil, nil
	}
	actual := newLinkSearch(newClusterView(f, p))
	intended := newLinkSearch(newClusterView(f, withoutRefusals(p, isRefusedWrite, plan.OpReplace)))
	actual.onlyPlanned = true
	intended.onlyPlanned = true
	// The order of writes already skips a workload whose needs are refused.
	skips := func(source *view.Change, l links.Link) bool {
		return l.IsOptional || (source != nil && l.IsOfPod() && l.Orders)
	}
	type sourceLink struct {
		source object.Ref
		link   linkKey
	}
	breaksAnyway := sets.New[sourceLink]()
	holds := map[*plan.Object]plan.Hold{}
	for _, b := range intended.findAll(ctx, skips) {
		breaksAnyway.Insert(sourceLink{b.source, newLinkKey(b.Link)})
	}
	for _, b := range actual.findAll(ctx, skips) {
		ends := []*plan.Object{actual.FindPlanned(b.source)}
		for _, c := range intended.resolve(ctx, b.Link, afterPlan).listChanges() {
			ends = append(ends, actual.FindPlanned(c.Ref))
		}
		i := slices.IndexFunc(ends, isRefusedWrite)
		if i < 0 || breaksAnyway.Has(sourceLink{b.source, newLinkKey(b.Link)}) {
			continue
		}
		for _, c := range b.causes {
			reason := fmt.Sprintf("held back until %s can be applied: %s would lose %s",
				plan.EffectObject(ends[i].Ref), plan.EffectObject(b.source), b.Purpose)
			holds[c.Object] = plan.Hold{By: ends[i], Reason: reason}
		}
	}
	failure := cmp.Or(actual.Gaps().Failed, intended.Gaps().Failed)
	if failure != nil {
		return nil, fmt.Errorf("find the changes that need a refused object: %w", failure)
	}
	return holds, nil
}

func isRefusedWrite(o *plan.Object) bool {
	return o.Op.IsRefusal() && !o.IsRemovedFromFiles() && !o.Ownership.IsInOtherManifest
}
