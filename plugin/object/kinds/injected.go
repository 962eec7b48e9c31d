package kinds

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// IsInjected reports whether the cluster, OpenShift or Istio puts an object into every namespace.
func IsInjected(ref object.Ref) bool {
	switch ref.GroupKind().String() {
	case "ServiceAccount":
		return ref.Name == "default"
	case "ConfigMap":
		return slices.Contains([]string{"kube-root-ca.crt", "openshift-service-ca.crt", "istio-ca-root-cert", "istio-ca-crl"}, ref.Name)
	}
	return false
}
