package pods

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// ListPodEvents returns the events about the Pods of a namespace by their uid, the newest first. Some controllers
// store no uid, and the name then replaces it.
func (r *Reader) ListPodEvents(ctx context.Context, namespace string) (map[types.UID][]readiness.Event, error) {
	return r.podEvents.Get(namespace, func() (map[types.UID][]readiness.Event, error) {
		found, err := r.listEvents(ctx, r.choosePodEvents(namespace))
		byPod := map[types.UID][]readiness.Event{}
		for _, u := range found.items {
			e := readiness.EventOf(u.Object)
			if e.Kind == kinds.Pod.Kind {
				uid := types.UID(cmp.Or(fields.TextAt(u.Object, "involvedObject", "uid"), e.Name))
				byPod[uid] = append(byPod[uid], e)
			}
		}
		for _, events := range byPod {
			slices.SortStableFunc(events, compareNewestFirst)
		}
		return byPod, err
	})
}

func (r *Reader) choosePodEvents(namespace string) cluster.ListOptions {
	if r.isSurvey {
		return cluster.ListOptions{Namespace: namespace, FieldSelector: unusualEvents}
	}
	return cluster.ListOptions{Namespace: namespace, FieldSelector: unusualPodEvents}
}

// MayHaveRemovals is false if no event of a namespace is about an eviction or a preemption. It shares its request
// with ListPodEvents, but doesn't decode other events.
func (r *Reader) MayHaveRemovals(ctx context.Context, namespace string) (bool, error) {
	events := newMapping(kinds.Event.WithVersion("v1"))
	found, err := r.listMentioning(ctx, events, r.choosePodEvents(namespace), readiness.ListRemovalReasons())
	return len(found.items) > 0, err
}

func compareNewestFirst(a, b readiness.Event) int { return b.Last.Compare(a.Last) }

// ListLosses returns the troubles of a namespace's Pods that have ended or were deleted, the newest first. A Pod that
// isn't among the existing ones counts as deleted. With an error, it returns the losses that need no event.
func (r *Reader) ListLosses(
	ctx context.Context, namespace string, existing []*unstructured.Unstructured,
) ([]readiness.Loss, error) {
	events, err := r.ListPodEvents(ctx, namespace)
	var losses []readiness.Loss
	judge := func(pod *unstructured.Unstructured, uid types.UID) {
		if loss, found := readiness.JudgeLoss(pod, events[uid]); found {
			losses = append(losses, loss)
		}
	}
	deleted := sets.KeySet(events)
	for _, pod := range existing {
		deleted.Delete(pod.GetUID())
		if kinds.HasEnded(pod.Object) {
			judge(pod, pod.GetUID())
		}
	}
	for _, uid := range sets.List(deleted) {
		judge(nil, uid)
	}
	slices.SortStableFunc(losses, func(a, b readiness.Loss) int { return compareNewestFirst(a.Event, b.Event) })
	return losses, err
}
