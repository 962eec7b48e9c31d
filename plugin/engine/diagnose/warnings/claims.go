package warnings

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// deletedClaim is a terminating claim with a Pod that keeps it alive.
type deletedClaim struct {
	claim *unstructured.Unstructured
	pod   view.Pod
}

// checkClaims reports the terminating claims of an object's Pods. It asks the Pods, because no template names
// the claims of a StatefulSet or of an operator.
func (s *search) checkClaims(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) []finding {
	if !mayUseClaims(ref, live) {
		return nil
	}
	deleted, err := s.deletedClaims.Get(ref.Namespace, func() ([]deletedClaim, error) {
		all, err := s.Pods.ListExpected(ctx, ref.Namespace)
		s.noteUnread(kinds.Pod.Kind, err)
		return s.listDeletedClaims(ctx, view.NewPods(all, view.Active))
	})
	if err != nil {
		s.noteUnread(kinds.PersistentVolumeClaim.Kind, err)
		return nil
	}
	var found []finding
	reported := sets.New[string]()
	for _, d := range deleted {
		if reported.Has(d.claim.GetName()) || !s.owns(ctx, ref, d.pod) {
			continue
		}
		reported.Insert(d.claim.GetName())
		found = append(found, finding{
			kind:   TypeLink,
			text:   "PVC " + d.claim.GetName() + " is being deleted, and only lasts while its Pods run",
			time:   d.claim.GetDeletionTimestamp().Time,
			remedy: cause.SuggestClaimRemedy(d.claim),
		})
	}
	return found
}

func mayUseClaims(ref object.Ref, live *unstructured.Unstructured) bool {
	if !kinds.IsWorkload(ref) {
		return kinds.MayOwnPods(ref)
	}
	hasClaimTemplates := object.Field(live.Object, "spec", "volumeClaimTemplates") != nil
	return hasClaimTemplates || len(listClaims(live)) > 0
}

func listClaims(workload *unstructured.Unstructured) []links.Link {
	return slice.Filter(links.Find(object.RefOf(workload.Object), workload.Object), func(l links.Link) bool {
		return l.Target.GroupKind() == kinds.PersistentVolumeClaim
	})
}

// listDeletedClaims skips the claims among the subjects, which report their deletion themselves.
func (s *search) listDeletedClaims(ctx context.Context, all []view.Pod) ([]deletedClaim, error) {
	var deleted []deletedClaim
	for _, pod := range all {
		for _, l := range listClaims(pod.Unstructured) {
			body, err := s.findTarget(ctx, l.Target)
			if err != nil {
				return nil, err
			}
			claim := &unstructured.Unstructured{Object: body}
			if claim.GetDeletionTimestamp() != nil && s.subjects[l.Target].Live == nil {
				deleted = append(deleted, deletedClaim{claim, pod})
			}
		}
	}
	return deleted, nil
}
