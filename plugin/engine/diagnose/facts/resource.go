package facts

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Resource identifies a recorded object. It is the state key without the manifest.
type Resource struct {
	Group     string `json:"group"`
	Version   string `json:"version"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String returns group/version/kind/namespace/name, or group/version/kind/name for a
// cluster-scoped object. For the core group, the text begins with a slash.
func (r Resource) String() string {
	parts := []string{r.Group, r.Version, r.Kind}
	if r.Namespace != "" {
		parts = append(parts, r.Namespace)
	}
	return strings.Join(append(parts, r.Name), "/")
}

// NewResource returns the object of a state key.
func NewResource(k state.Key) Resource {
	return Resource{Group: k.Group, Version: k.Version, Kind: k.Kind, Namespace: k.Namespace, Name: k.Name}
}

// Ref returns the identity of the object.
func (r Resource) Ref() object.Ref {
	return object.Ref{Group: r.Group, Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}
}

// Place returns namespace/name, or the name of a cluster-scoped object.
func (r Resource) Place() string {
	if r.Namespace == "" {
		return r.Name
	}
	return r.Namespace + "/" + r.Name
}
