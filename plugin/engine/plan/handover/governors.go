package handover

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A governor is an object that decides about others, such as a quota or an autoscaler. If it were deleted last, it would
// refuse or overrule the writes of the run.

// IsGovernor reports whether an object is an admission rule or an autoscaler.
func IsGovernor(ref object.Ref) bool { return kinds.IsAdmissionRule(ref) || isAutoscaler(ref) }

func isAutoscaler(ref object.Ref) bool { return slices.Contains(links.ListScalers(), ref.GroupKind()) }

// planGovernors deletes each departing governor before the objects that it governs are written.
func (s *search) planGovernors(ctx context.Context) error {
	writes := slice.Filter(s.plan.Objects, isUnderway)
	for _, old := range s.plan.Objects {
		if !s.DeletesGovernorsFirst || old.Op != plan.OpDelete || old.Handover.IsCurrentHolder {
			continue
		}
		governed, err := s.listGoverned(ctx, old, writes)
		if err != nil {
			return err
		}
		if len(governed) == 0 {
			continue
		}
		old.Handover.Governed = governed
		old.Handover.ReturnsOnFailure = s.RecreatesGovernors
		old.AddFinding(plan.Note(plan.TypeOrder, "it is deleted first, ahead of %s", governed[0].Ref.Brief()))
	}
	for _, o := range writes {
		s.refuseIfGovernorStays(o)
	}
	return nil
}

// isUnderway reports whether the run changes a desired object, or goes on waiting for it.
func isUnderway(o *plan.Object) bool {
	isChanged := o.Op.Writes() && o.Op != plan.OpAdopt
	return !o.IsRemovedFromFiles() && (isChanged || (o.Op == plan.OpNone && o.Past.Awaited))
}

// listGoverned returns the writes that must follow a deletion.
func (s *search) listGoverned(ctx context.Context, old *plan.Object, writes []*plan.Object) ([]*plan.Object, error) {
	isNeighbour := func(o *plan.Object) bool { return o.Ref.Namespace == old.Ref.Namespace }
	switch {
	case IsGovernor(old.Ref):
		governed := slice.Filter(writes, func(o *plan.Object) bool { return governs(old.Ref, old.Live, o) || awaitsDeletion(o, old.Ref) })
		if slices.ContainsFunc(writes, func(next *plan.Object) bool { return succeeds(next, old.Ref, governed) }) {
			return nil, nil
		}
		return governed, nil
	case !s.SuspectsDeletions:
	case old.Ref.GroupKind() == kinds.Job: // a restored object may be all that its Pod lacks to start
		return slice.Filter(writes, isNeighbour), nil
	case old.Ref.GroupKind() == kinds.NetworkPolicy:
		isNeeded, err := s.allowsIsolatedPods(ctx, old)
		if err != nil || isNeeded {
			return nil, s.tolerate(old.Ref.Brief()+" can be deleted first", err)
		}
		return slice.Filter(writes, func(o *plan.Object) bool { return isNeighbour(o) && kinds.IsWorkload(o.Ref) }), nil
	}
	return nil, nil
}

// governs reports whether a governor may refuse or change an object, or its Pods.
func governs(ref object.Ref, body map[string]any, o *plan.Object) bool {
	switch {
	case isAutoscaler(ref):
		target, _ := links.FindScaled(ref, body)
		return target == o.Ref
	case kinds.IsAdmissionRule(o.Ref):
		return false
	case kinds.IsWebhookConfiguration(ref):
		return slices.ContainsFunc(kinds.ListWebhookResources(body), func(r kinds.WebhookResource) bool {
			isForPods := kinds.IsWorkload(o.Ref) && slices.Contains([]string{"pods", "replicasets", "*"}, r.Name)
			return isForPods || ((r.Group == "*" || r.Group == o.Ref.Group) && (r.Name == "*" || r.Name == o.Mapping.GVR.Resource))
		})
	case ref.GroupKind() == kinds.LimitRange:
		return o.Ref.Namespace == ref.Namespace && (kinds.IsWorkload(o.Ref) || o.Ref.GroupKind() == kinds.PersistentVolumeClaim)
	}
	return kinds.IsPolicyBinding(ref) || o.Ref.Namespace == ref.Namespace
}

// succeeds reports whether a new object takes the place of a governor. They then overlap, so that no gap remains.
func succeeds(next *plan.Object, old object.Ref, governed []*plan.Object) bool {
	hasSameRole := next.Ref.GroupKind() == old.GroupKind() || (isAutoscaler(next.Ref) && isAutoscaler(old))
	return next.Op == plan.OpCreate && hasSameRole &&
		slices.ContainsFunc(governed, func(o *plan.Object) bool { return governs(next.Ref, next.Desired.Body, o) })
}

// allowsIsolatedPods reports whether a policy that stays isolates Pods of a departing one in the same direction. They may
// need the departing one until they are replaced.
func (s *search) allowsIsolatedPods(ctx context.Context, old *plan.Object) (bool, error) {
	staying, err := s.view.ListAfter(ctx, kinds.NetworkPolicy, old.Ref.Namespace)
	if err != nil {
		return false, err
	}
	for _, o := range s.plan.Objects {
		if o.Ref.Namespace != old.Ref.Namespace || !kinds.IsWorkload(o.Ref) || o.Live == nil {
			continue
		}
		pods := kinds.ReadPodLabels(o.Ref, o.ReadCurrent())
		for _, other := range staying {
			isShared := func(direction string) bool {
				return kinds.Isolates(old.Live, pods, direction) && kinds.Isolates(other, pods, direction)
			}
			if isShared("ingress") || isShared("egress") {
				return true, nil
			}
		}
	}
	return false, nil
}

func awaitsDeletion(o *plan.Object, governor object.Ref) bool {
	return slices.Contains(o.Handover.Waits, plan.Wait{For: governor, Until: plan.UntilDeleted, Purpose: plan.ForAdmission})
}

// refuseIfGovernorStays refuses an object whose dry run only waits for deletions that don't come first.
func (s *search) refuseIfGovernorStays(o *plan.Object) {
	waits := slice.Filter(o.Handover.Waits, func(w plan.Wait) bool { return w.Purpose == plan.ForAdmission })
	canHelp := func(w plan.Wait) bool {
		old := s.departing[w.For]
		return w.Until != plan.UntilDeleted || (old != nil && old.deletion != nil && old.deletion.Handover.GoesFirst())
	}
	if len(waits) == 0 || slices.ContainsFunc(waits, canHelp) {
		return
	}
	o.SetOp(plan.OpRefuse, fmt.Sprintf("the server refuses it because of %s, which this run doesn't delete first", waits[0].For.Brief()))
	o.DryRun.Unverified = ""
	o.Handover.Waits = nil
}
