package releases

import (
	"cmp"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// MayHookDelete reports whether a Pod of the release's first hooks has the permission to delete an object. It searches
// the hooks and the other objects of the manifest for roles.
func (r Hooked) MayHookDelete(objects []object.Object, o *plan.Object) bool {
	all := slices.Clone(objects)
	var accounts []string
	for _, h := range r.hooksAt(r.before) {
		all = append(all, h.Object)
		spec := kinds.PodSpec(h.Object.Ref(), h.Object.Body)
		if spec != nil {
			accounts = append(accounts, cmp.Or(fields.TextAt(spec, "serviceAccountName"), fields.TextAt(spec, "serviceAccount"), "default"))
		}
	}
	return slices.ContainsFunc(listBoundRoles(all, accounts), func(role object.Ref) bool {
		return allowsDeletion(all, role, o)
	})
}

// listBoundRoles returns the kinds and names of the roles that objects bind to ServiceAccounts.
func listBoundRoles(all []object.Object, accounts []string) (roles []object.Ref) {
	for _, binding := range all {
		isBound := slices.ContainsFunc(fields.MapsAt(binding.Body, "subjects"), func(subject map[string]any) bool {
			return subject["kind"] == rbacv1.ServiceAccountKind &&
				slices.Contains(accounts, fields.TextAt(subject, "name"))
		})
		if isBound && binding.Ref().Group == rbacv1.GroupName {
			role := fields.MapAt(binding.Body, "roleRef")
			roles = append(roles, object.Ref{
				Group: rbacv1.GroupName,
				Kind:  fields.TextAt(role, "kind"),
				Name:  fields.TextAt(role, "name"),
			})
		}
	}
	return roles
}

// allowsDeletion reports whether a built-in role, or one among the objects, allows the deletion of an object's kind.
func allowsDeletion(all []object.Object, role object.Ref, o *plan.Object) bool {
	if role.Kind == kinds.ClusterRole.Kind && slices.Contains([]string{"cluster-admin", "admin", "edit"}, role.Name) {
		return true
	}
	has := func(list []string, word string) bool {
		return slices.Contains(list, word) || slices.Contains(list, "*")
	}
	allows := func(rule rbacv1.PolicyRule) bool {
		deletes := has(rule.Verbs, "delete") || has(rule.Verbs, "deletecollection")
		return deletes && has(rule.APIGroups, o.Ref.Group) && has(rule.Resources, o.Mapping.GVR.Resource)
	}
	return slices.ContainsFunc(all, func(other object.Object) bool {
		if other.Ref().GroupKind() != role.GroupKind() || other.Name() != role.Name {
			return false
		}
		var typed rbacv1.ClusterRole
		isValid := runtime.DefaultUnstructuredConverter.FromUnstructured(other.Body, &typed) == nil
		return isValid && slices.ContainsFunc(typed.Rules, allows)
	})
}
