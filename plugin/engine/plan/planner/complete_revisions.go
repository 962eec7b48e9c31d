package planner

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// revise follows the rules of the phase Revise, and compares the objects again that they have rewritten.
func revise(ctx context.Context, d *Draft) error {
	if len(d.planner.RuleList.Revise) == 0 {
		return nil
	}
	whole := d.Plan
	d.Plan = outline(d)
	err := follow(ctx, d, d.planner.RuleList.Revise)
	d.Plan = whole
	if err != nil {
		return err
	}
	whole.Objects = nil
	for _, s := range d.subjects {
		whole.Objects = append(whole.Objects, s.Object)
		if !s.isRevised {
			continue
		}
		if err := hashSubject(s); err != nil {
			return err
		}
		start := *s.unplanned
		start.Desired = s.Desired
		start.ContentHash = s.ContentHash
		if err := planAgain(ctx, s, start, s.found); err != nil {
			return err
		}
	}
	return nil
}

// outline returns the plan of the selected objects. All departing objects count as lingering.
func outline(d *Draft) *plan.Plan {
	part := *d.Plan
	part.Omitted, _ = listOmitted(d) // omitUnselected reports a selection without a match
	part.Objects = slice.Reject(part.Objects, sets.New(part.Omitted...).Has)
	for _, departing := range listStaying(d) {
		part.Lingering = append(part.Lingering, &plan.Object{Ref: departing.Ref, Live: departing.Live})
	}
	return &part
}

// Rewrite changes a desired object, in the plan and in its Input. It is for the phase Revise.
func Rewrite(ref object.Ref, f func(object.Object) object.Object) func(*Draft) {
	return func(d *Draft) {
		for _, s := range d.findSubjects(ref) {
			s.Desired = f(s.Desired)
			s.isRevised = s.unplanned != nil // otherwise it has failed before its comparison
			in := d.findInput(s.Manifest)
			in.Objects = slices.Clone(in.Objects)
			in.Objects[slices.IndexFunc(in.Objects, func(o object.Object) bool { return o.Ref() == ref })] = s.Desired
		}
	}
}

// RefuseUncompared refuses a desired object, and shows none of its values. It is for the phase Revise.
func RefuseUncompared(ref object.Ref, reason string) func(*Draft) {
	return func(d *Draft) {
		for _, s := range d.findSubjects(ref) {
			if s.unplanned != nil {
				*s.Object = *s.unplanned
			}
			s.unplanned = nil
			s.isRevised = false
			s.refuseForInput(reason)
			in := d.findInput(s.Manifest)
			refused := map[object.Ref]string{ref: reason}
			maps.Copy(refused, in.Refused)
			in.Refused = refused
		}
	}
}

// KeepDeparting keeps an object that the inputs lack, and its entry. It is for the phase Revise.
func KeepDeparting(ref object.Ref) func(*Draft) {
	return func(d *Draft) {
		d.removed = slice.Reject(d.removed, func(e *removedEntry) bool { return e.ref == ref })
		for i, in := range d.planner.Manifests {
			d.planner.Manifests[i].Kept = append(slices.Clip(in.Kept), ref)
		}
	}
}

// Withdraw takes a desired object out of the run. Its entry stays. It is for the phase Revise.
func Withdraw(ref object.Ref) func(*Draft) {
	return func(d *Draft) {
		d.subjects = slice.Reject(d.subjects, func(s *subject) bool { return s.Ref == ref })
		for i, in := range d.planner.Manifests {
			d.planner.Manifests[i].Objects = slice.Reject(in.Objects, func(o object.Object) bool { return o.Ref() == ref })
		}
		KeepDeparting(ref)(d)
	}
}

// findSubjects has several results if manifests share an object.
func (d *Draft) findSubjects(ref object.Ref) []*subject {
	return slice.Filter(d.subjects, func(s *subject) bool { return s.Ref == ref })
}

func (d *Draft) findInput(manifest string) *Input {
	all := d.planner.Manifests
	return &all[slices.IndexFunc(all, func(in Input) bool { return in.Manifest == manifest })]
}

// noteRetained also holds for the next comparison of the object.
func noteRetained(o *plan.Object, claims []string) func(*Draft) {
	return func(d *Draft) {
		for _, s := range d.findSubjects(o.Ref) {
			if s.isRevised {
				s.unplanned.Loss.RetainedClaims = claims
			}
		}
	}
}
