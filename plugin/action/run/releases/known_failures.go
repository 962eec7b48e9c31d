package releases

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// A run doesn't start what is known to fail half-way. Otherwise a migration would run, and the old code would stay.

// FindHolds returns the other writes of a release whose workload can't follow its pre-upgrade hook, and those of
// a manifest with a denied update. It also returns the settings that only refused workloads read.
func (s Set) FindHolds(current *plan.Plan) map[*plan.Object]plan.Hold {
	holds := map[*plan.Object]plan.Hold{}
	add := func(hold plan.Hold, selects func(*plan.Object) bool) {
		for _, o := range current.Objects {
			if o.Manifest == hold.By.Manifest && o.Op.Writes() && selects(o) {
				holds[o] = hold
			}
		}
	}
	for _, r := range s.listApplied() {
		by := s.findBlockedWorkload(current, r)
		if by != nil {
			reason := fmt.Sprintf("apply writes nothing of release %s, because its pre-upgrade hook would run although %s can't be updated",
				r.Name, by.Ref.Brief())
			add(plan.Hold{By: by, Reason: reason}, func(o *plan.Object) bool {
				return o.IsRemovedFromFiles() || contains(r.Release, o.Ref)
			})
		}
	}
	deniedManifests := sets.New[string]()
	for _, o := range current.Objects {
		if !deniedManifests.Has(o.Manifest) && o.Rejection == plan.Denied {
			deniedManifests.Insert(o.Manifest)
			reason := fmt.Sprintf("apply writes nothing of manifest %s, because the server refuses %s",
				o.Manifest, o.Ref.Brief())
			add(plan.Hold{By: o, Reason: reason}, func(other *plan.Object) bool { return holds[other].By == nil })
		}
	}
	for settings, reader := range plan.FindOwnSettings(current.Objects, isRefused) {
		if holds[settings].By == nil {
			reason := fmt.Sprintf("apply doesn't write %s, because its reader %s can't be updated",
				settings.Ref.Brief(), reader.Ref.Brief())
			holds[settings] = plan.Hold{By: reader, Reason: reason}
		}
	}
	holdCurrentHolders(current, holds)
	return holds
}

// holdCurrentHolders adds the objects that would give up an exclusive value for a held object.
func holdCurrentHolders(current *plan.Plan, holds map[*plan.Object]plan.Hold) {
	isHeld := func(o *plan.Object) bool { return holds[o].By != nil }
	for again := len(holds) > 0; again; { // a current holder may be a next holder too
		again = false
		for _, o := range current.Objects {
			i := slices.IndexFunc(o.Handover.Successors, isHeld)
			if i < 0 || !o.Handover.IsCurrentHolder || isHeld(o) {
				continue
			}
			nextHolder := o.Handover.Successors[i]
			reason := fmt.Sprintf("apply doesn't change %s, because %s can't take over", o.Ref.Brief(), nextHolder.Ref.Brief())
			holds[o] = plan.Hold{By: holds[nextHolder].By, Reason: reason}
			again = true
		}
	}
}

// AnnounceHolds warns about the result of FindHolds. The plan still shows the changes of the held objects.
func (s Set) AnnounceHolds(current *plan.Plan) {
	causes := map[string]*plan.Object{}
	for _, hold := range s.FindHolds(current) {
		causes[hold.Reason] = hold.By
	}
	for _, reason := range slices.Sorted(maps.Keys(causes)) {
		cause := causes[reason]
		current.Findings.Add(plan.Caution(plan.TypeOrder, "%s", reason).In(cause.Manifest).About(cause.Ref))
	}
}

// ApplyHolds refuses the objects of FindHolds. Their records are only written for other objects.
func (s Set) ApplyHolds(current *plan.Plan) {
	isHeld := map[string]bool{}
	for o, hold := range s.FindHolds(current) {
		o.HoldBack(hold)
		isHeld[o.Manifest] = true
	}
	for i, m := range current.Manifests {
		if isHeld[m.Name] {
			current.Manifests[i].Repair = plan.Repair{}
		}
	}
}

// isHeld reports whether a known failure keeps a release from being deployed.
func (s Set) isHeld(current *plan.Plan, r Hooked) bool {
	isDenied := func(o *plan.Object) bool { return o.Manifest == r.manifest && o.Rejection == plan.Denied }
	return s.findBlockedWorkload(current, r) != nil || slices.ContainsFunc(current.Objects, isDenied)
}

// findBlockedWorkload returns a refused workload of a release with pre-upgrade hooks, or nil. It doesn't count if
// a hook may delete it, since some charts get past an immutable field in this way.
func (s Set) findBlockedWorkload(current *plan.Plan, r Hooked) *plan.Object {
	if r.before != helm.PreUpgrade || len(r.hooksAt(r.before)) == 0 {
		return nil
	}
	built, _ := s.findResult(r.manifest)
	for _, o := range current.Objects {
		isBlocked := o.Manifest == r.manifest && isRefused(o) && !o.IsRemovedFromFiles() && kinds.IsWorkload(o.Ref)
		if isBlocked && contains(r.Release, o.Ref) && !r.MayHookDelete(built.Objects, o) {
			return o
		}
	}
	return nil
}

func isRefused(o *plan.Object) bool {
	return o.Op.IsRefusal() || o.Rejection != plan.NotRejected
}
