package helm

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Helm sets these annotations, and the label with this value, on every object of a release.
const (
	ReleaseNameAnnotation      = "meta.helm.sh/release-name"
	ReleaseNamespaceAnnotation = "meta.helm.sh/release-namespace"
	ManagedByLabel             = "app.kubernetes.io/managed-by"
	ManagedBy                  = "Helm"
)

// Charts set these annotations.
const (
	// ResourcePolicyAnnotation has one valid value, "keep".
	ResourcePolicyAnnotation = "helm.sh/resource-policy"
	HookAnnotation           = links.HookAnnotation
	HookWeightAnnotation     = "helm.sh/hook-weight"
	DeletePolicyAnnotation   = "helm.sh/hook-delete-policy"
)

// HasKeepMark reports whether Helm leaves a live object in the cluster when it leaves the release.
func HasKeepMark(live map[string]any) bool {
	return object.Object{Body: live}.Annotation(ResourcePolicyAnnotation) == "keep"
}

// Key identifies a release in a cluster.
type Key struct{ Name, Namespace string }

// FindRelease returns the release that has installed a live object. It is empty for other objects.
func FindRelease(live map[string]any) Key {
	o := object.Object{Body: live}
	return Key{o.Annotation(ReleaseNameAnnotation), o.Annotation(ReleaseNamespaceAnnotation)}
}

// Annotations returns the annotations of the release's objects.
func (k Key) Annotations() map[string]string {
	return map[string]string{ReleaseNameAnnotation: k.Name, ReleaseNamespaceAnnotation: k.Namespace}
}

// AddMarks gives an object the label and the annotations that Helm adds to each object of the release.
func (k Key) AddMarks(body map[string]any) {
	u := unstructured.Unstructured{Object: body}
	u.SetAnnotations(labels.Merge(u.GetAnnotations(), k.Annotations()))
	u.SetLabels(labels.Merge(u.GetLabels(), labels.Set{ManagedByLabel: ManagedBy}))
}

// HasMarked reports whether Helm accepts an existing object as part of the release.
func (k Key) HasMarked(live map[string]any) bool {
	return FindRelease(live) == k && object.Field(live, "metadata", "labels", ManagedByLabel) == ManagedBy
}
