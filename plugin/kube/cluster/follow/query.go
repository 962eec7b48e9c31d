package follow

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Query selects the objects to watch.
type Query struct {
	Mapping cluster.Mapping
	// Namespace limits the watch to one namespace. Empty means all namespaces.
	Namespace string
	// Labels is a label selector. Name is the name of a single object. Empty means any.
	Labels, Name string
	// MetadataOnly requests only the metadata of objects.
	MetadataOnly bool
	// Without lists fields to remove from the objects, as paths with dots. It saves memory,
	// because all watched objects stay in memory.
	Without []string
}

// key identifies a query. Queries with the same key share a watch.
type key struct {
	group, version, resource string
	namespace, labels, name  string
	metadataOnly             bool
	without                  string
}

func (q Query) key() key {
	return key{
		group:        q.Mapping.GVR.Group,
		version:      q.Mapping.GVR.Version,
		resource:     q.Mapping.GVR.Resource,
		namespace:    q.Namespace,
		labels:       q.Labels,
		name:         q.Name,
		metadataOnly: q.MetadataOnly,
		without:      strings.Join(q.Without, " "),
	}
}

// trim removes the fields in Without. The caller must own the body.
func (q Query) trim(body map[string]any) map[string]any {
	for _, path := range q.Without {
		unstructured.RemoveNestedField(body, strings.Split(path, ".")...)
	}
	return body
}

func (q Query) options() cluster.ListOptions {
	o := cluster.ListOptions{
		Namespace:     q.Namespace,
		LabelSelector: q.Labels,
		MetadataOnly:  q.MetadataOnly,
	}
	if q.Name != "" {
		o.FieldSelector = "metadata.name=" + q.Name
	}
	return o
}

// Listener receives objects. Listeners share the bodies and must not change them.
type Listener interface {
	// Reset receives all existing objects, sorted by reference.
	Reset(bodies []map[string]any)
	// Set receives the current state of one object.
	Set(body map[string]any)
	// Remove receives the reference of a deleted object.
	Remove(ref object.Ref)
}
