package warnings

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxRestartAge is how long a restart or an eviction gets a warning.
const maxRestartAge = time.Hour

// pastTrouble is the last restart of a Pod, or its forced end.
type pastTrouble struct {
	name string
	// pod is zero if it was deleted.
	pod view.Pod
	at  time.Time
	// loss is nil for a restart.
	loss *readiness.Loss
}

func hasLastingPods(ref object.Ref) bool {
	return kinds.MayOwnPods(ref) && !kinds.FindWorkload(ref.GroupKind()).Ends
}

// checkRestarts reports the newest restart, eviction or preemption among the Pods of an object.
func (s *search) checkRestarts(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) []finding {
	if !hasLastingPods(ref) {
		return nil
	}
	all, err := s.troubled.Get(ref.Namespace, func() ([]pastTrouble, error) {
		return s.listTroubled(ctx, ref.Namespace)
	})
	if err != nil {
		s.noteUnread(kinds.Pod.Kind, err)
		return nil
	}
	own := slice.Filter(all, func(t pastTrouble) bool {
		if t.pod.Unstructured == nil {
			return s.hasOwned(ctx, ref, t.name) && !t.loss.IsOfEarlierTemplate(live)
		}
		return s.owns(ctx, ref, t.pod)
	})
	if len(own) == 0 {
		return nil
	}
	newest := slices.MaxFunc(own, func(a, b pastTrouble) int { return a.at.Compare(b.at) })
	text := "Pod " + newest.name
	if len(own) > 1 {
		text += fmt.Sprintf(" (and %d more)", len(own)-1)
	}
	explain := func(ctx context.Context, f cause.Finder) cause.Cause {
		if newest.loss != nil {
			return f.ExplainLoss(ctx, live, *newest.loss)
		}
		return f.ExplainPast(ctx, live, newest.pod.Unstructured)
	}
	return []finding{{kind: TypeRestarts, text: text, time: newest.at, explain: explain}}
}

func (s *search) listTroubled(ctx context.Context, namespace string) ([]pastTrouble, error) {
	readRemovals := cluster.ReadAhead(func() (bool, error) { return s.Pods.MayHaveRemovals(ctx, namespace) })
	existing, err := s.Pods.ListExpected(ctx, namespace)
	mayHaveRemovals, eventsErr := readRemovals()
	if err != nil {
		return nil, err
	}
	s.noteUnread(kinds.Event.Kind, eventsErr)
	var troubled []pastTrouble
	hasEnded := func(pod *unstructured.Unstructured) bool { return kinds.HasEnded(pod.Object) }
	if mayHaveRemovals || slices.ContainsFunc(existing, hasEnded) {
		troubled = s.listLost(ctx, namespace, existing)
	}
	isLost := map[object.Ref]bool{}
	for _, t := range troubled {
		isLost[t.pod.Ref] = true
	}
	for _, pod := range view.NewPods(existing, view.ActiveOrFailed) {
		if !isLost[pod.Ref] {
			_, at := readiness.JudgePast(readiness.Pod{Unstructured: pod.Unstructured})
			troubled = append(troubled, pastTrouble{name: pod.GetName(), pod: pod, at: at})
		}
	}
	return slice.Filter(troubled, func(t pastTrouble) bool { return s.Now.Sub(t.at) < maxRestartAge }), nil
}

// listLost returns the Pods that the cluster has ended. Healthy Pods get warnings too, so those of other Pods don't count.
func (s *search) listLost(ctx context.Context, namespace string, existing []*unstructured.Unstructured) (lost []pastTrouble) {
	losses, err := s.Pods.ListLosses(ctx, namespace, existing)
	s.noteUnread(kinds.Event.Kind, err)
	for _, loss := range losses {
		if !loss.IsForced {
			continue
		}
		t := pastTrouble{name: loss.Name, at: loss.Last, loss: &loss}
		if loss.Pod != nil {
			t.pod = view.Pod{Unstructured: loss.Pod, Ref: object.RefOf(loss.Pod.Object), Owner: kinds.GuessOwner(loss.Pod)}
		}
		lost = append(lost, t)
	}
	return lost
}

// hasOwned reports whether a deleted Pod belonged to an object. The present Pods of a custom resource name its workloads.
func (s *search) hasOwned(ctx context.Context, ref object.Ref, name string) bool {
	if kinds.IsWorkload(ref) {
		return kinds.IsPodName(ref, name)
	}
	all, err := s.view.ListPods(ctx, ref.Namespace, view.Active)
	s.noteUnread(kinds.Pod.Kind, err)
	return slices.ContainsFunc(all, func(pod view.Pod) bool { return kinds.IsPodName(pod.Owner, name) && s.owns(ctx, ref, pod) })
}

func (s *search) owns(ctx context.Context, ref object.Ref, pod view.Pod) bool {
	isOwner, err := s.view.Owns(ctx, ref, pod)
	s.noteUnread("the owners of Pods", err)
	return err == nil && isOwner
}
