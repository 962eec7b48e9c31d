package warnings

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// maxRestartAge is how long a restart or an eviction gets a warning.
const maxRestartAge = time.Hour

// pastTrouble is the last restart or the eviction of a Pod.
type pastTrouble struct {
	pod view.Pod
	at  time.Time
}

// checkRestarts reports the newest restart or eviction among the Pods of an object.
func (s *search) checkRestarts(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) []finding {
	if !kinds.MayOwnPods(ref) || kinds.FindWorkload(ref.GroupKind()).Ends {
		return nil
	}
	all, err := s.troubled.Get(ref.Namespace, func() ([]pastTrouble, error) {
		return s.listTroubled(ctx, ref.Namespace)
	})
	if s.hasFailed(kinds.Pod.Kind, err) {
		return nil
	}
	own := slice.Filter(all, func(t pastTrouble) bool { return s.owns(ctx, ref, t.pod) })
	if len(own) == 0 {
		return nil
	}
	newest := slices.MaxFunc(own, func(a, b pastTrouble) int { return a.at.Compare(b.at) })
	text := "Pod " + newest.pod.GetName()
	if len(own) > 1 {
		text += fmt.Sprintf(" (and %d more)", len(own)-1)
	}
	explain := func(ctx context.Context, f cause.Finder) cause.Cause {
		return f.ExplainPast(ctx, live, newest.pod.Unstructured)
	}
	return []finding{{kind: "restarts", text: text, time: newest.at, explain: explain}}
}

func (s *search) listTroubled(ctx context.Context, namespace string) (troubled []pastTrouble, _ error) {
	all, err := s.view.ListPods(ctx, namespace, view.ActiveOrFailed)
	for _, pod := range all {
		_, at := readiness.JudgePast(readiness.Pod{Unstructured: pod.Unstructured})
		if s.Now.Sub(at) < maxRestartAge {
			troubled = append(troubled, pastTrouble{pod, at})
		}
	}
	return troubled, err
}

func (s *search) owns(ctx context.Context, ref object.Ref, pod view.Pod) bool {
	isOwner, err := s.view.Owns(ctx, ref, pod)
	return !s.hasFailed("the owners of Pods", err) && isOwner
}
