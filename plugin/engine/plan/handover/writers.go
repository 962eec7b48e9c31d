package handover

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// findLiveRivals asks the Pods which other workloads use the volumes that a workload starts to use. It returns
// those that have left the files, and notes the others in the handover. known have been compared by their templates.
func (s *search) findLiveRivals(ctx context.Context, o *plan.Object, known []*Departing) (all []rivalry, _ error) {
	volumes := slice.Filter(listNewResources(o), s.mayBeInUse)
	seen := sets.New[object.Ref]()
	for _, old := range known {
		seen.Insert(old.Ref)
	}
	for _, volume := range volumes {
		users, err := s.findVolumeUsers(ctx, o.Ref.Namespace, volume)
		if err != nil {
			return all, err
		}
		for _, pod := range users {
			if seen.Has(pod.Owner) || s.isInFiles(pod.Owner) || isAdoptedBy(o, pod) {
				continue
			}
			seen.Insert(pod.Owner)
			found, err := s.judgeUser(ctx, o, pod)
			if err != nil {
				return all, err
			}
			all = append(all, found...)
		}
	}
	return all, nil
}

// mayBeInUse reports whether a resource is a volume that may exist already.
func (s *search) mayBeInUse(r resource) bool {
	return r.directory != "" || (r.claim.Name != "" && !s.isCreated(r.claim))
}

func (s *search) isCreated(ref object.Ref) bool {
	return s.desired[ref] != nil && s.desired[ref].Op == plan.OpCreate
}

func (s *search) isInFiles(ref object.Ref) bool {
	return s.desired[ref] != nil || s.Unselected.Has(ref)
}

// isAdoptedBy reports whether a StatefulSet or a DaemonSet takes over an orphaned Pod.
func isAdoptedBy(o *plan.Object, pod view.Pod) bool {
	selector := kinds.PodSelector(o.Desired.Body)
	ownsPods := kinds.FindWorkload(o.Ref.GroupKind()).Child.Empty()
	isOrphan := pod.Owner.GroupKind() == kinds.Pod
	return ownsPods && isOrphan && selector != nil && selector.Matches(labels.Set(pod.GetLabels()))
}

// findVolumeUsers returns the unfinished Pods that use a volume. Those of Jobs don't count.
func (s *search) findVolumeUsers(ctx context.Context, namespace string, volume resource) (found []view.Pod, err error) {
	if volume.directory != "" {
		found, err = s.view.FindWriters(ctx, namespace, volume.directory, view.Unfinished)
	} else {
		var users []view.User
		users, err = s.view.FindUsers(ctx, volume.claim, view.Unfinished)
		for _, user := range users {
			found = append(found, user.Pod)
		}
	}
	return slice.Reject(found, func(pod view.Pod) bool { return kinds.FindWorkload(pod.Owner.GroupKind()).Ends }), err
}

// judgeUser returns a rivalry if the workload of a Pod has left the files, and can't run beside a new one.
func (s *search) judgeUser(ctx context.Context, o *plan.Object, pod view.Pod) ([]rivalry, error) {
	old, hasLeft, err := s.findWorkload(ctx, pod.Owner)
	if err != nil {
		return nil, err
	}
	if old.Live != nil && s.isInFiles(kinds.GuessOwner(&unstructured.Unstructured{Object: old.Live})) { // an operator runs it
		return nil, nil
	}
	user := volumeUser{ref: pod.Ref, body: pod.Object}
	// Different programs often share a volume on purpose.
	isSameProgram := slices.Equal(kinds.ListImageNames(old.Ref, old.Live), kinds.ListImageNames(o.Ref, o.Desired.Body))
	user.runsAlone = kinds.IsRecreated(old.Live) && (hasLeft || isSameProgram)
	if old.isMissing && kinds.HasEnded(pod.Object) { // kubectl delete doesn't wait for the Pods
		hasLeft = hasLeft || s.Missing.Has(old.Ref)
		user.runsAlone = hasLeft && kinds.IsRecreated(o.Desired.Body) // the old strategy is unknown
	}
	shared, err := s.describeSharedVolume(ctx, user, o)
	switch {
	case err != nil:
		return nil, err
	case shared == "":
		return nil, nil
	case hasLeft:
		return []rivalry{{old, o, shared}}, nil
	}
	o.Handover.OtherWriters = append(o.Handover.OtherWriters, plan.Writer{Ref: old.Ref, Shared: shared})
	return nil, nil
}

// findWorkload reads the owner of a Pod. hasLeft is set if the files of this project had it.
func (s *search) findWorkload(ctx context.Context, ref object.Ref) (old *Departing, hasLeft bool, err error) {
	if s.departing[ref] != nil {
		return s.departing[ref], true, nil
	}
	old = &Departing{Ref: ref}
	if kinds.FindWorkload(ref.GroupKind()).RollsOut {
		old.Live, err = s.view.FindLive(ctx, ref)
		old.isMissing = err == nil && old.Live == nil
		if err := s.tolerate(ref.Brief()+" can run twice", err); err != nil {
			return nil, false, err
		}
	}
	if s.ExplainUnprunable != nil {
		old.WhyStays, err = s.ExplainUnprunable(ctx, ref)
		if err := s.tolerate(ref.Brief()+" has left these files", err); err != nil {
			return nil, false, err
		}
	}
	return old, old.WhyStays != "", nil
}
