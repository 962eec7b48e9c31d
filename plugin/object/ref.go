package object

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Ref identifies an object. It has no API version, because two versions show the same
// object. Ref is comparable and is used as a map key.
type Ref struct {
	Group     string // "" for the core group
	Kind      string
	Namespace string // "" for cluster-scoped objects, and before Finish sets the default
	Name      string
}

// String returns the object's name for messages: "Deployment.apps default/web",
// "ConfigMap default/a", "ClusterRole.rbac.authorization.k8s.io admin".
func (r Ref) String() string {
	var b strings.Builder
	b.WriteString(r.Kind)
	if r.Group != "" {
		b.WriteString("." + r.Group)
	}
	b.WriteString(" ")
	if r.Namespace != "" {
		b.WriteString(r.Namespace + "/")
	}
	b.WriteString(r.Name)
	return b.String()
}

// GroupKind returns the kind with its group, without a version.
func (r Ref) GroupKind() schema.GroupKind {
	return schema.GroupKind{Group: r.Group, Kind: r.Kind}
}

// CompareRefs sorts references by group, kind, namespace and name.
func CompareRefs(a, b Ref) int {
	return cmp.Or(
		cmp.Compare(a.Group, b.Group),
		cmp.Compare(a.Kind, b.Kind),
		cmp.Compare(a.Namespace, b.Namespace),
		cmp.Compare(a.Name, b.Name),
	)
}

// Brief returns the name without the group, such as "Deployment shop/web".
func (r Ref) Brief() string { return Ref{Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}.String() }
