package warnings

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// listNeeded returns the links to named objects without which an object stops working, now or with its next Pod.
func listNeeded(ref object.Ref, live *unstructured.Unstructured) []links.Link {
	startsNoPod := ref.GroupKind() == kinds.Pod || ref.GroupKind() == kinds.Job || kinds.IsIdle(live.Object)
	return slices.DeleteFunc(links.Find(ref, live.Object), func(l links.Link) bool {
		return l.NameAt == "" ||
			l.IsOptional ||
			l.MayDangle ||
			(l.IsOfPod() && startsNoPod) ||
			kinds.IsInjected(l.Target)
	})
}

// findContentKinds returns the kinds that must be listed with their content, since a link needs one of their keys,
// ports or certificates. For the other kinds, the names are enough.
func findContentKinds(subjects map[object.Ref]Subject) sets.Set[schema.GroupKind] {
	found := sets.New(kinds.Service).Insert(kinds.ListLastingWorkloads()...) // see checkEndpoints
	for ref, subject := range subjects {
		for _, l := range listNeeded(ref, subject.Live) {
			needsContent := len(l.Keys) > 0 || l.Port != "" || mayHaveCertificate(l)
			if needsContent && subjects[l.Target].Live == nil {
				found.Insert(l.Target.GroupKind())
			}
		}
	}
	return found
}

// checkLinks reports the broken links of an object, once for each target. Then it reports the targets
// that exist but don't work, such as the backend or the certificate of an Ingress.
func (s *search) checkLinks(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) []finding {
	if ref.GroupKind() == kinds.Service {
		return s.checkEndpoints(ctx, ref, live.Object)
	}
	var own, ofTargets []finding
	broken := sets.New[object.Ref]()
	followed := sets.New[object.Ref]()
	needed := listNeeded(ref, live)
	_ = cluster.ForEach(needed, func(_ int, l links.Link) error { // the view keeps each answer and each error
		_, err := s.findTarget(ctx, l.Target)
		return err
	})
	for _, l := range needed {
		target, err := s.findTarget(ctx, l.Target)
		s.noteUnread(l.Target.Kind, err)
		if err != nil || broken.Has(l.Target) {
			continue
		}
		switch {
		case l.DescribeLack(target) != "":
			broken.Insert(l.Target)
			own = append(own, reportLack(l, target))
		case followed.Has(l.Target):
		case mayHaveCertificate(l):
			followed.Insert(l.Target)
			ofTargets = append(ofTargets, checkCertificate(target, s.Now)...)
			ofTargets = append(ofTargets, checkHosts(live.Object, target)...)
		case l.Target.GroupKind() == kinds.Service:
			followed.Insert(l.Target)
			ofTargets = append(ofTargets, s.checkBackend(ctx, l.Target, target)...)
		}
	}
	return append(own, ofTargets...)
}

func reportLack(l links.Link, target map[string]any) finding {
	effect := "it lacks " + l.Purpose
	if l.IsOfPod() {
		effect = "its next Pod can't start"
	}
	return finding{kind: TypeLink, text: effect + ": " + l.DescribeLack(target), remedy: cause.SuggestLinkRemedy(l, target)}
}

// checkBackend checks the endpoints of a linked Service. It skips a Service that gets its own warnings.
func (s *search) checkBackend(ctx context.Context, ref object.Ref, target map[string]any) []finding {
	if s.subjects[ref].Live != nil {
		return nil
	}
	found := s.checkEndpoints(ctx, ref, target)
	for i := range found {
		found[i].text = "Service " + ref.Name + ": " + found[i].text
	}
	return found
}

// findTarget returns nil if the object doesn't exist. A subject needs no request.
func (s *search) findTarget(ctx context.Context, ref object.Ref) (map[string]any, error) {
	live := s.subjects[ref].Live
	if live != nil {
		return live.Object, nil
	}
	if s.needsContent.Has(ref.GroupKind()) {
		return s.view.FindLive(ctx, ref)
	}
	return s.view.FindMetadata(ctx, ref)
}
