package warnings

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// checkOwned reports the most telling object that a ready one owns, if it has failed or has long been unready.
func (s *search) checkOwned(ctx context.Context, _ object.Ref, live *unstructured.Unstructured) []finding {
	if !owned.MayOwn(live) {
		return nil
	}
	found := s.Owned.Find(ctx, s.Pods, live)
	s.noteUnread(found.UnreadKind, found.Err)
	for _, t := range found.Troubles {
		if t.IsSerious(s.Now) && !s.isReportedElsewhere(live, t) {
			explain := func(ctx context.Context, f cause.Finder) cause.Cause { return f.ExplainOwned(ctx, t) }
			return []finding{{kind: TypeOwned, text: "an object that it owns isn't ready", time: t.Since, explain: explain, usesHeadline: true}}
		}
	}
	return nil
}

// isReportedElsewhere reports whether a trouble has its own row in the status, or a warning about restarts.
func (s *search) isReportedElsewhere(owner *unstructured.Unstructured, t owned.Trouble) bool {
	if s.subjects[object.RefOf(t.Live.Object)].Live != nil {
		return true
	}
	if t.Pod.Reason == "" || !kinds.MayOwnPods(object.RefOf(owner.Object)) {
		return false
	}
	_, at := readiness.JudgePast(t.Pod.Pod)
	return s.Now.Sub(at) < maxRestartAge
}
