package planner

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// omitUnselected moves the objects that the user didn't select to Plan.Omitted.
func omitUnselected(d *Draft) error {
	left, err := listOmitted(d)
	if err != nil {
		return err
	}
	if len(left) == 0 {
		return nil
	}
	d.Plan.Omitted = left
	omitted := map[object.Ref]bool{}
	for _, o := range left {
		omitted[o.Ref] = true
	}
	d.Plan.Objects = slices.DeleteFunc(d.Plan.Objects, func(o *plan.Object) bool { return omitted[o.Ref] })
	d.subjects = slices.DeleteFunc(d.subjects, func(s *subject) bool { return omitted[s.Ref] })
	d.removed = slices.DeleteFunc(d.removed, func(e *removedEntry) bool { return omitted[e.ref] })
	refuseWithoutParent(d.Plan)
	refuseWithoutCause(d.Plan, omitted)
	return nil
}

// listOmitted returns the desired and the departing objects that the user didn't select.
func listOmitted(d *Draft) (omitted []*plan.Object, _ error) {
	p := d.planner
	if p.Only.Empty() && len(p.Except) == 0 {
		return nil, nil
	}
	whole := *d.Plan
	whole.Objects = slices.Clone(d.Plan.Objects)
	for _, e := range d.removed {
		if e.movedTo == "" { // otherwise the entry follows the desired object
			whole.Objects = append(whole.Objects, newSelectable(d, e))
		}
	}
	selected, err := report.New(plan.NewReview(&whole), whole.Masker).Matches(p.Only)
	for i, o := range whole.Objects {
		if p.Except[o.Ref] || !selected[i] {
			omitted = append(omitted, o)
		}
	}
	return omitted, err
}

// isSelected decides about a removed entry before the desired objects are planned.
func isSelected(d *Draft, e *removedEntry) bool {
	alone := &plan.Plan{Objects: []*plan.Object{newSelectable(d, e)}}
	return !d.planner.Except[e.ref] && report.New(plan.NewReview(alone), d.Plan.Masker).HasMatch(d.planner.Only)
}

// newSelectable converts a removed entry to an object for the selection. The guards haven't run
// yet.
func newSelectable(d *Draft, e *removedEntry) *plan.Object {
	if d.live[e.ref] == nil {
		return &plan.Object{Manifest: e.manifest, Ref: e.ref, Key: e.entry.Key, Mapping: e.mapping}
	}
	o := newDeletion(d, e)
	if !e.isPruned {
		o.SetOp(plan.OpNone, "")
	}
	return o
}

// refuseWithoutParent refuses new objects whose new Namespace or definition is omitted.
func refuseWithoutParent(p *plan.Plan) {
	for _, home := range p.Omitted {
		if home.Op != plan.OpCreate || (home.Ref.Kind != kinds.Namespace.Kind && !kinds.IsDefinition(home.Ref)) {
			continue
		}
		for _, o := range p.Objects {
			if o.Op == plan.OpCreate && deletion.Contains(home.Ref, home.Desired.Body, o.Ref) {
				o.SetOp(plan.OpRefuse, fmt.Sprintf("it needs %s, which doesn't exist and isn't selected", home.Ref))
			}
		}
	}
}

// refuseWithoutCause refuses the objects whose deferred dry run only waits for omitted objects.
func refuseWithoutCause(p *plan.Plan, omitted map[object.Ref]bool) {
	canHelp := func(w plan.Wait) bool { return w.Purpose != plan.ForAdmission || !omitted[w.For] }
	for _, o := range p.Objects {
		waits := o.Handover.Waits
		if len(waits) > 0 && !slices.ContainsFunc(waits, canHelp) {
			o.Handover.Waits = nil
			o.DryRun.Unverified = ""
			o.SetOp(plan.OpRefuse, fmt.Sprintf("the server refuses it without the change of %s, which isn't selected", waits[0].For))
		}
	}
}
