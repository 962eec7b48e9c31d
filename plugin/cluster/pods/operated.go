package pods

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// FindOperated returns the Pods that a custom resource owns, directly or through other objects. It leaves out Pods
// from before since, Pods that run to completion, and ready Pods without a restart. With an error, some may be missing.
func (r *Reader) FindOperated(
	ctx context.Context, owner object.Ref, since time.Time,
) (found []readiness.Pod, readErr error) {
	all, readErr := r.List(ctx, owner.Namespace, "")
	isOwner := func(ref object.Ref, _ labels.Set) bool { return ref == owner }
	for _, pod := range all {
		mustKeepRunning := fields.TextAt(pod.Object, "spec", "restartPolicy") == "Always"
		if !mustKeepRunning || pod.GetCreationTimestamp().Time.Before(since) {
			continue
		}
		if readiness.IsPodReady(pod.Object) && (readiness.Pod{Unstructured: pod}).CountRestarts() == 0 {
			continue
		}
		chain, err := r.FindChain(ctx, object.RefOf(pod.Object), pod, isOwner)
		if err != nil {
			readErr = ownersError{err}
		}
		if chain != nil {
			found = append(found, readiness.Pod{Unstructured: pod})
		}
	}
	return found, readErr
}
