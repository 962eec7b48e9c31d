package planner

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// planHandovers orders the changes in which objects take over traffic, a volume, a host or a port.
func planHandovers(ctx context.Context, d *draft) error {
	if !d.planner.HandsOver {
		return nil
	}
	handovers := handover.Planner{
		Pods:              d.pods,
		Staying:           listStaying(d),
		Missing:           listMissing(d),
		Unselected:        listUnselected(d),
		OtherRoutes:       d.otherRoutes,
		Exchanges:         d.exchanges,
		PossibleExchanges: d.possibleExchanges,
		ExplainUnprunable: d.planner.ExplainUnprunable,
		NoWait:            d.planner.NoWait,
		Restores:          d.planner.Restores,

		DeletesGovernorsFirst: d.planner.DeletesGovernorsFirst,
	}
	if err := handovers.Plan(ctx, d.plan); err != nil {
		return err
	}
	return dryRunSuccessors(ctx, d)
}

// listStaying returns the live objects that have left the files, and that are no objects of the plan.
func listStaying(d *draft) (all []handover.Departing) {
	isPlanned := map[object.Ref]bool{}
	reasons := map[object.Ref]string{}
	for _, o := range d.plan.Objects {
		isPlanned[o.Ref] = true
	}
	for _, l := range d.plan.Leftover {
		reasons[l.Ref()] = l.Reason
	}
	for _, e := range d.removed {
		live := d.live[e.ref]
		if live != nil && e.movedTo == "" && !isPlanned[e.ref] {
			all = append(all, handover.Departing{
				Ref:      e.ref,
				Live:     live.Object,
				WhyStays: cmp.Or(e.whyForgotten, reasons[e.ref]),
			})
		}
	}
	for _, o := range d.plan.Omitted {
		if o.IsRemovedFromFiles() && o.Live != nil {
			all = append(all, handover.Departing{Ref: o.Ref, Live: o.Live, WhyStays: "it isn't selected"})
		}
	}
	return all
}

// listMissing returns the recorded objects that have left the files, and that no longer exist.
func listMissing(d *draft) sets.Set[object.Ref] {
	all := sets.New[object.Ref]()
	for _, e := range d.removed {
		if d.live[e.ref] == nil {
			all.Insert(e.ref)
		}
	}
	for _, o := range d.plan.Omitted {
		if o.IsRemovedFromFiles() && o.Live == nil {
			all.Insert(o.Ref)
		}
	}
	return all
}

// dryRunSuccessors asks the server about the new workloads for which old ones are deleted.
func dryRunSuccessors(ctx context.Context, d *draft) error {
	for _, s := range d.subjects {
		if s.Op != plan.OpCreate || !s.Handover.HasWait(plan.ForRival) {
			continue
		}
		if err := dryRunUnchecked(ctx, s); err != nil {
			return err
		}
		if s.Op != plan.OpError {
			continue
		}
		waits := findWaitsAfterRefusal(ctx, d, s)
		s.Ownership.HasRival = len(waits) == 0
		if len(waits) > 0 { // the guards have already accepted its creation
			s.SetOp(plan.OpCreate, "")
			s.Err = nil
			s.DryRun.Unverified = explainDeferral(s, waits)
			s.Handover.Waits = append(s.Handover.Waits, waits...)
		}
	}
	return nil
}

// listUnselected returns the objects of the manifests that aren't part of the run.
func listUnselected(d *draft) sets.Set[object.Ref] {
	all := sets.New[object.Ref]()
	for _, in := range d.inputs {
		if in.Unselected {
			for _, o := range in.Objects {
				all.Insert(o.Ref())
			}
		}
	}
	return all
}
