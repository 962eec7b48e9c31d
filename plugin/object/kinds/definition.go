package kinds

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// IsDefinition reports whether an object is a CustomResourceDefinition.
func IsDefinition(ref object.Ref) bool { return ref.GroupKind() == CustomResourceDefinition }

// NewDefinitionRef identifies the CustomResourceDefinition with a name.
func NewDefinitionRef(name string) object.Ref {
	return object.Ref{Group: CustomResourceDefinition.Group, Kind: CustomResourceDefinition.Kind, Name: name}
}

// Definition has the names and the scope of a CustomResourceDefinition. Missing fields are empty.
type Definition struct {
	schema.GroupKind
	Plural, Scope string
}

// ReadDefinition reads the body of a CustomResourceDefinition.
func ReadDefinition(body map[string]any) Definition {
	spec := fields.MapAt(body, "spec")
	return Definition{
		GroupKind: schema.GroupKind{Group: fields.TextAt(spec, "group"), Kind: fields.TextAt(spec, "names", "kind")},
		Plural:    fields.TextAt(spec, "names", "plural"),
		Scope:     fields.TextAt(spec, "scope"),
	}
}

// IsNamespaced reports whether objects of the defined kind live in a namespace.
func (d Definition) IsNamespaced() bool { return d.Scope == "Namespaced" }

// ListServedKinds returns the kind of a CustomResourceDefinition in each version that it serves.
func ListServedKinds(definition map[string]any) (served []schema.GroupVersionKind) {
	kind := ReadDefinition(definition).GroupKind
	for _, version := range fields.MapsAt(fields.MapAt(definition, "spec"), "versions") {
		if version["served"] == true {
			served = append(served, kind.WithVersion(fields.TextAt(version, "name")))
		}
	}
	return served
}
