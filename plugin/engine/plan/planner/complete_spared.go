package planner

import (
	"context"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Spare returns the reason for each deletion that a run must do without. The guards haven't seen these objects yet.
type Spare func(ctx context.Context, deletions []*plan.Object) map[object.Ref]string

// findSpared returns the objects that stay although the run prunes, each with the reason.
func findSpared(ctx context.Context, d *draft) map[object.Ref]string {
	if d.planner.Spare == nil {
		return d.planner.Spared
	}
	var deletions []*plan.Object
	for _, e := range d.removed {
		if e.isPruned && d.live[e.ref] != nil && d.planner.Spared[e.ref] == "" {
			deletions = append(deletions, newDeletion(d, e))
		}
	}
	if len(deletions) == 0 {
		return d.planner.Spared
	}
	spared := d.planner.Spare(ctx, deletions)
	maps.Copy(spared, d.planner.Spared)
	return spared
}

// spareRefused leaves the refused deletions over, if the run may do without them.
func spareRefused(d *draft) {
	sparesAll := d.planner.Spare != nil && d.planner.Prune
	for i, l := range d.plan.Leftover {
		d.plan.Leftover[i].Unchecked = l.Unchecked && (l.IsHeld || !sparesAll)
	}
	isRefused := func(o *plan.Object) bool { return o.IsRemovedFromFiles() && o.Op.IsRefusal() }
	mayStay := func(o *plan.Object) bool { return isRefused(o) && (sparesAll || o.IsOptional) }
	for _, o := range slice.Filter(d.plan.Objects, mayStay) {
		stays := plan.NewLeftover(o.Manifest, o.Key)
		stays.Reason = o.DescribeRefusal()
		if o.IsOptional && o.Remedy != "" {
			stays.Reason += "\na later run also needs --prune"
		}
		d.plan.Leftover = append(d.plan.Leftover, stays)
	}
	d.plan.Objects = slices.DeleteFunc(d.plan.Objects, mayStay)
	if !slices.ContainsFunc(d.plan.Objects, isRefused) {
		d.plan.DeletionExcess = ""
	}
}

// listPruned returns the live objects that the run means to delete. A guard may still keep them.
func listPruned(d *draft, matches func(object.Ref) bool) []*removedEntry {
	return slice.Filter(d.removed, func(e *removedEntry) bool {
		return e.isPruned && d.planner.Spared[e.ref] == "" && e.movedTo == "" && d.live[e.ref] != nil && matches(e.ref)
	})
}
