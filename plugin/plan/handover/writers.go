package handover

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// findLiveRivals asks the Pods which other workloads use the volumes that a workload starts to use. It returns
// those that have left the files, and notes the others in the handover. known have been compared by their templates.
func (s *search) findLiveRivals(ctx context.Context, o *plan.Object, known []*Departing) (all []rivalry, _ error) {
	volumes := slice.Filter(listNewResources(o), s.mayBeInUse)
	if len(volumes) == 0 || s.isCreated(object.Ref{Kind: kinds.Namespace.Kind, Name: o.Ref.Namespace}) {
		return nil, nil
	}
	users, err := s.indexUsers(ctx, o.Ref.Namespace)
	if err != nil {
		return nil, err
	}
	seen := sets.New[object.Ref]()
	for _, old := range known {
		seen.Insert(old.Ref)
	}
	for _, volume := range volumes {
		for _, pod := range users[volume] {
			owner := readOwner(pod)
			if seen.Has(owner) || s.isInFiles(owner) || isAdoptedBy(o, pod) {
				continue
			}
			seen.Insert(owner)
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
func isAdoptedBy(o *plan.Object, pod map[string]any) bool {
	selector := kinds.PodSelector(o.Desired.Body)
	ownsPods := kinds.FindWorkload(o.Ref.GroupKind()).Child.Empty()
	isOrphan := readOwner(pod).GroupKind() == kinds.Pod
	return ownsPods && isOrphan && selector != nil && selector.Matches(readLabels(pod))
}

// indexUsers returns the unfinished Pods of a namespace by their volumes. Those of Jobs don't count.
func (s *search) indexUsers(ctx context.Context, namespace string) (map[resource][]map[string]any, error) {
	return s.users.Get(namespace, func() (map[resource][]map[string]any, error) {
		all, err := s.Pods.List(ctx, namespace, "")
		users := map[resource][]map[string]any{}
		for _, pod := range all {
			if hasFinished(pod.Object) || kinds.FindWorkload(readOwner(pod.Object).GroupKind()).Ends {
				continue
			}
			for _, r := range listResources(newPodRef(pod.Object), pod.Object) {
				users[r] = append(users[r], pod.Object)
			}
		}
		return users, err
	})
}

func newPodRef(pod map[string]any) object.Ref {
	u := unstructured.Unstructured{Object: pod}
	return object.Ref{Kind: kinds.Pod.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}
}

// judgeUser returns a rivalry if the workload of a Pod has left the files, and can't run beside a new one.
func (s *search) judgeUser(ctx context.Context, o *plan.Object, pod map[string]any) ([]rivalry, error) {
	old, hasLeft, err := s.findWorkload(ctx, readOwner(pod))
	if err != nil {
		return nil, err
	}
	if old.Live != nil && s.isInFiles(readOwner(old.Live)) { // an operator runs it
		return nil, nil
	}
	user := volumeUser{ref: newPodRef(pod), body: pod}
	// Different programs often share a volume on purpose.
	isSameProgram := slices.Equal(kinds.ListImageNames(old.Ref, old.Live), kinds.ListImageNames(o.Ref, o.Desired.Body))
	user.runsAlone = isRecreated(old.Live) && (hasLeft || isSameProgram)
	if old.isMissing && kinds.HasEnded(pod) { // kubectl delete doesn't wait for the Pods
		hasLeft = hasLeft || s.Missing.Has(old.Ref)
		user.runsAlone = hasLeft && isRecreated(o.Desired.Body) // the old strategy is unknown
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
	if rollsOut(ref) {
		old.Live, err = s.findLive(ctx, ref)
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
