package planner

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/handover"
)

// planHandovers orders the changes in which new Pods take over traffic, a claim or a host port.
func planHandovers(ctx context.Context, d *draft) error {
	if !d.planner.HandsOver {
		return nil
	}
	err := handover.Planner{Pods: d.pods, Staying: listStaying(d), NoWait: d.planner.NoWait}.Plan(ctx, d.plan)
	if err != nil {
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

// dryRunSuccessors asks the server about the new workloads for which old ones are deleted.
func dryRunSuccessors(ctx context.Context, d *draft) error {
	isSuccessor := func(w plan.Wait) bool { return w.Until == plan.UntilDeleted }
	for _, s := range d.subjects {
		needsDryRun := s.Op == plan.OpCreate && !d.planner.DryRunCreates && whyNoDryRun(s) == ""
		if !needsDryRun || !slices.ContainsFunc(s.Handover.Waits, isSuccessor) {
			continue
		}
		_, err := dryRunCreate(ctx, s, s.Send)
		switch {
		case isInterrupted(err):
			return err
		case err != nil:
			handleRefusedCreate(s, nil, err)
			s.HasRival = s.Op == plan.OpError
		}
	}
	return nil
}
