package pods

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// autoscalersByTarget has the autoscalers of one kind and namespace.
type autoscalersByTarget map[object.Ref][]*unstructured.Unstructured

// HasAutoscaler reports whether the cluster has an autoscaler for a workload. With an error, the answer is unknown.
func (r *Reader) HasAutoscaler(ctx context.Context, workload object.Ref) (bool, error) {
	return r.IsAutoscaledTo(ctx, workload, 1)
}

// IsAutoscaledTo is like HasAutoscaler, but the autoscaler must also explain a replica count.
func (r *Reader) IsAutoscaledTo(ctx context.Context, workload object.Ref, count int64) (bool, error) {
	explainsCount := func(autoscaler *unstructured.Unstructured) bool {
		return count > 0 || canScaleToZero(autoscaler)
	}
	var deniedErr error
	for _, kind := range links.ListScalers() {
		all, err := r.listAutoscalers(ctx, links.Scope{Kind: kind, Namespace: workload.Namespace})
		switch {
		case cluster.IsFailedRead(err):
			return false, err
		case err != nil:
			deniedErr = err
		case slices.ContainsFunc(all[workload], explainsCount):
			return true, nil
		}
	}
	return false, deniedErr
}

// canScaleToZero is false for a plain HorizontalPodAutoscaler, which pauses at zero. KEDA works there, and its
// HorizontalPodAutoscaler names it as the owner.
func canScaleToZero(autoscaler *unstructured.Unstructured) bool {
	if autoscaler.GroupVersionKind().GroupKind() != kinds.HorizontalPodAutoscaler {
		return true
	}
	for _, owner := range autoscaler.GetOwnerReferences() {
		if slices.Contains(links.ListScalers(), schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()) {
			return true
		}
	}
	return object.Field(autoscaler.Object, "spec", "minReplicas") == int64(0)
}

func (r *Reader) listAutoscalers(ctx context.Context, scope links.Scope) (autoscalersByTarget, error) {
	return r.autoscalers.Get(scope, func() (autoscalersByTarget, error) {
		all, err := r.ListKind(ctx, scope.Kind, scope.Namespace)
		byTarget := autoscalersByTarget{}
		for _, u := range all {
			if target, scales := links.FindScaled(object.RefOf(u.Object), u.Object); scales {
				byTarget[target] = append(byTarget[target], u)
			}
		}
		return byTarget, err
	})
}
