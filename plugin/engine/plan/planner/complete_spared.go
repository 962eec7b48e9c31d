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
func findSpared(ctx context.Context, d *Draft) map[object.Ref]string {
	if d.planner.RuleList.Spare == nil {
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
	spared := d.planner.RuleList.Spare(ctx, deletions)
	maps.Copy(spared, d.planner.Spared)
	return spared
}

// spareRefused leaves the refused deletions over, if the run may do without them.
func spareRefused(d *Draft) {
	sparesAll := d.planner.RuleList.Spare != nil && d.planner.Prune
	for i, l := range d.Plan.Leftover {
		d.Plan.Leftover[i].Unchecked = l.Unchecked && (l.IsHeld || !sparesAll)
	}
	isRefused := func(o *plan.Object) bool { return o.IsRemovedFromFiles() && o.Op.IsRefusal() }
	mayStay := func(o *plan.Object) bool { return isRefused(o) && (sparesAll || o.IsOptional) }
	for _, o := range slice.Filter(d.Plan.Objects, mayStay) {
		stays := plan.NewLeftover(o.Manifest, o.Key)
		stays.Reason = o.DescribeRefusal()
		if o.IsOptional && o.Remedy != "" {
			stays.Reason += "\na later run also needs --prune"
		}
		d.Plan.Leftover = append(d.Plan.Leftover, stays)
	}
	d.Plan.Objects = slices.DeleteFunc(d.Plan.Objects, mayStay)
	if !slices.ContainsFunc(d.Plan.Objects, isRefused) {
		d.Plan.DeletionExcess = ""
	}
}

// listPruned returns the live objects that the run means to delete. A guard may still keep them.
func listPruned(d *Draft, matches func(object.Ref) bool) []*removedEntry {
	return slice.Filter(d.removed, func(e *removedEntry) bool {
		return e.isPruned && d.planner.Spared[e.ref] == "" && e.movedTo == "" && d.live[e.ref] != nil && matches(e.ref)
	})
}

// WantsPruning reports whether the user has asked for deletions, even if the run must do without them.
func (d *Draft) WantsPruning() bool { return d.planner.Prune || d.planner.Unpruned.Reason != "" }
