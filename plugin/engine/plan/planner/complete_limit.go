package planner

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// limitDeletions refuses all deletions if there are more than MaxPrune allows. A mistake that removes most of the
// files must not remove most of the cluster.
func limitDeletions(d *Draft) {
	deletions := slice.Filter(d.Plan.Objects, func(o *plan.Object) bool { return o.Op == plan.OpDelete })
	recorded := 0
	for _, m := range d.Plan.Manifests {
		if m.Record != nil {
			recorded += len(m.Record.Entries)
		}
	}
	held := plan.CountHeld(d.Plan.Leftover) // a failed read must not bring the others under the limit
	reason := d.planner.MaxPrune.DescribeExcess(len(deletions)+held, recorded)
	if reason == "" {
		return
	}
	d.Plan.DeletionExcess = reason
	for _, o := range deletions {
		o.SetOp(plan.OpRefuse, reason)
	}
}

// NoteBlockedDeletions reports that a run won't reach its deletions, since it refuses a desired object. An apply doesn't
// need this rule, since it reaches none of its writes either.
func NoteBlockedDeletions(_ context.Context, d *Draft) (Decision, error) {
	objects := d.Plan.Objects
	i := slices.IndexFunc(objects, func(o *plan.Object) bool {
		return o.Op.IsRefusal() && !o.IsRemovedFromFiles() && !o.Strategy.FailureIgnored
	})
	if i < 0 || !slices.ContainsFunc(objects, func(o *plan.Object) bool { return o.Op == plan.OpDelete }) {
		return nil, nil
	}
	ref := objects[i].Ref
	return Decision{Remark(plan.Note(plan.TypeDeletion, "no object is deleted while %s is refused", ref).About(ref))}, nil
}
