package confine

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// CheckLookup checks a call of the template function lookup. It returns an error for another
// namespace, for all namespaces, and for a cluster-scoped kind. An empty name requests a list.
// The result doesn't depend on whether the server has the kind, so a template gets the same
// error in every cluster, and without a cluster.
func (s Space) CheckLookup(apiVersion, kind, namespace, name string) error {
	asked := "lookup of " + kind
	if name != "" {
		asked += fmt.Sprintf(" %q", name)
	}
	gv, err := schema.ParseGroupVersion(apiVersion)
	if err != nil {
		return fmt.Errorf("%s: %w", asked, err)
	}
	ofCluster, err := s.ClusterScoped(gv.WithKind(kind).GroupKind(), gv.Version)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", asked, err)
	case ofCluster:
		return fmt.Errorf("%s: templates can't read cluster-scoped objects, only those in the namespace of their instance, %s",
			asked, s.Namespace)
	case namespace == "":
		return fmt.Errorf("%s in all namespaces: %s", asked, s.advice())
	case !s.Contains(namespace):
		return fmt.Errorf("%s in namespace %q: %s", asked, namespace, s.advice())
	}
	return nil
}

func (s Space) advice() string {
	return fmt.Sprintf("templates can only read the namespace of their instance, %s: pass .Release.Namespace",
		s.Namespace)
}
