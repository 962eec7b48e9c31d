package object

import "k8s.io/apimachinery/pkg/util/sets"

// CollectNamespaces returns the namespaces that objects are in.
func CollectNamespaces(objects []Object) sets.Set[string] {
	used := sets.New[string]()
	for _, o := range objects {
		used.Insert(o.Namespace())
	}
	return used.Delete("")
}
