package kinds

import (
	"cmp"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// ListBoundNames returns the users and groups of a RoleBinding or a ClusterRoleBinding, as the API server names them.
func ListBoundNames(binding map[string]any) (names []string) {
	for _, subject := range fields.MapsAt(binding, "subjects") {
		name := fields.TextAt(subject, "name")
		if subject["kind"] == rbacv1.ServiceAccountKind {
			namespace := cmp.Or(fields.TextAt(subject, "namespace"), fields.TextAt(binding, "metadata", "namespace"))
			name = "system:serviceaccount:" + namespace + ":" + name
		}
		names = append(names, name)
	}
	return names
}
