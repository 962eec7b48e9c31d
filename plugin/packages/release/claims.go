package release

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// HasClaims reports whether a release has volume claims, or a StatefulSet that creates some.
func (s *Service) HasClaims(ctx context.Context, namespace, instance string) (bool, error) {
	r, err := s.record(ctx, identity{namespace, instance, api.InstanceName(namespace, instance)})
	if err != nil {
		return false, err
	}
	if err := r.load(ctx); err != nil {
		return false, err
	}
	isClaim := func(o object.Object) bool {
		_, hasTemplates, _ := unstructured.NestedFieldNoCopy(o.Body, "spec", "volumeClaimTemplates")
		return o.Ref().Kind == "PersistentVolumeClaim" || hasTemplates
	}
	return slices.ContainsFunc(since(r.revisions), func(v *Revision) bool { return slices.ContainsFunc(v.Objects, isClaim) }), nil
}
