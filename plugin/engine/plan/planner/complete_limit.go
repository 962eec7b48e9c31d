package planner

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// limitDeletions refuses all deletions if there are more than MaxPrune allows. A mistake that removes most of the
// files must not remove most of the cluster.
func limitDeletions(d *draft) {
	deletions := slice.Filter(d.plan.Objects, func(o *plan.Object) bool { return o.Op == plan.OpDelete })
	recorded := 0
	for _, m := range d.plan.Manifests {
		if m.Record != nil {
			recorded += len(m.Record.Entries)
		}
	}
	held := plan.CountHeld(d.plan.Leftover) // a failed read must not bring the others under the limit
	reason := d.planner.MaxPrune.DescribeExcess(len(deletions)+held, recorded)
	if reason == "" {
		return
	}
	d.plan.DeletionExcess = reason
	for _, o := range deletions {
		o.SetOp(plan.OpRefuse, reason)
	}
}

// noteBlockedDeletions reports that a run won't reach its deletions, since it refuses a desired object.
func noteBlockedDeletions(d *draft) {
	if d.planner.IsWhole { // it reaches none of its writes either
		return
	}
	objects := d.plan.Objects
	i := slices.IndexFunc(objects, func(o *plan.Object) bool {
		return o.Op.IsRefusal() && !o.IsRemovedFromFiles() && !o.Strategy.FailureIgnored
	})
	if i >= 0 && slices.ContainsFunc(objects, func(o *plan.Object) bool { return o.Op == plan.OpDelete }) {
		ref := objects[i].Ref
		d.plan.Findings.Add(plan.Note(plan.TypeDeletion, "no object is deleted while %s is refused", ref).About(ref))
	}
}
