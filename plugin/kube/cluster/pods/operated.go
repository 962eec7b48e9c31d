package pods

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindOperated returns the Pods that a custom resource owns, directly or through other objects. It leaves out Pods
// that run to completion, and ready Pods without a restart. Pods from before since are old. With an error, some may be
// missing.
func (r *Reader) FindOperated(ctx context.Context, owner *unstructured.Unstructured, since time.Time) ([]readiness.Pod, error) {
	tree := r.ReadTree(ctx, []string{owner.GetNamespace()}, []schema.GroupKind{kinds.Pod}, owner.GroupVersionKind().GroupKind())
	if err := tree.Unread[kinds.Pod]; err != nil {
		return nil, err
	}
	found := slice.Reject(ListPods(tree.ListOwned(owner)), func(pod readiness.Pod) bool {
		return kinds.IsAttempt(pod.Object) || isUntroubledPod(pod.Unstructured)
	})
	for i, pod := range found {
		if pod.GetCreationTimestamp().Time.Before(since) {
			found[i].Age = readiness.Old
		}
	}
	// The tree also follows old Pods and those of Jobs. Their owners don't matter here.
	unread := tree.ListUnread()
	if len(unread) > 0 && r.hasOtherNewPod(ctx, owner.GetNamespace(), since, found) {
		return found, ownersError{tree.Unread[unread[0]]}
	}
	return found, nil
}

// hasOtherNewPod reports whether a namespace has a new Pod in trouble besides the known ones.
func (r *Reader) hasOtherNewPod(ctx context.Context, namespace string, since time.Time, known []readiness.Pod) bool {
	all, err := r.List(ctx, namespace, "")
	isNew := func(pod *unstructured.Unstructured) bool {
		return !pod.GetCreationTimestamp().Time.Before(since) && !kinds.IsAttempt(pod.Object) && !isUntroubledPod(pod)
	}
	knownNew := slice.Filter(known, func(pod readiness.Pod) bool { return pod.Age == readiness.New })
	return err != nil || len(slice.Filter(all, isNew)) > len(knownNew)
}
