package planner

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Handovers has the options of that phase.
type Handovers struct {
	handover.Options
	// YieldsToFailOn leaves a rolling update alone if the run doesn't wait, and --fail-on names the second writer.
	YieldsToFailOn bool
}

func (l *RuleList) deletesGovernorsFirst() bool {
	return l.handovers != nil && l.handovers.DeletesGovernorsFirst
}

// planHandovers orders the changes in which objects take over traffic, a volume, a host or a port.
func planHandovers(ctx context.Context, d *Draft) error {
	if d.planner.RuleList.handovers == nil {
		return nil
	}
	handovers := handover.Planner{
		Pods:              d.Pods,
		Staying:           listStaying(d),
		Missing:           listMissing(d),
		Unselected:        listUnselected(d),
		OtherRoutes:       d.otherRoutes,
		Exchanges:         d.exchanges,
		PossibleExchanges: d.possibleExchanges,
		NoWait:            d.planner.NoWait,
		Options:           d.planner.RuleList.handovers.Options,
	}
	if err := handovers.Plan(ctx, d.Plan); err != nil {
		return err
	}
	return dryRunSuccessors(ctx, d)
}

// listStaying returns the live objects that have left the files, and that are no objects of the plan.
func listStaying(d *Draft) (all []handover.Departing) {
	isPlanned := map[object.Ref]bool{}
	reasons := map[object.Ref]string{}
	for _, o := range d.Plan.Objects {
		isPlanned[o.Ref] = true
	}
	for _, l := range d.Plan.Leftover {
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
	for _, o := range d.Plan.Omitted {
		if o.IsRemovedFromFiles() && o.Live != nil {
			all = append(all, handover.Departing{Ref: o.Ref, Live: o.Live, WhyStays: "it isn't selected"})
		}
	}
	return all
}

// listMissing returns the recorded objects that have left the files, and that no longer exist.
func listMissing(d *Draft) sets.Set[object.Ref] {
	all := sets.New[object.Ref]()
	for _, e := range d.removed {
		if d.live[e.ref] == nil {
			all.Insert(e.ref)
		}
	}
	for _, o := range d.Plan.Omitted {
		if o.IsRemovedFromFiles() && o.Live == nil {
			all.Insert(o.Ref)
		}
	}
	return all
}

// dryRunSuccessors asks the server about the new workloads for which old ones are deleted.
func dryRunSuccessors(ctx context.Context, d *Draft) error {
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
func listUnselected(d *Draft) sets.Set[object.Ref] {
	all := sets.New[object.Ref]()
	for _, in := range d.planner.Manifests {
		if in.Unselected {
			for _, o := range in.Objects {
				all.Insert(o.Ref())
			}
		}
	}
	return all
}
