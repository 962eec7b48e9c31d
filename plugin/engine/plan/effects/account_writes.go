package effects

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/component-helpers/auth/rbac/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// mayWrite reports whether a ServiceAccount may create or change objects of a core kind during the run. If the live
// bindings can't be read, it suspects every account except the default one and those that the run creates.
func (cv *clusterView) mayWrite(ctx context.Context, account, target object.Ref) bool {
	verbs := []string{"create", "update", "patch"}
	optional := cv.Fork()
	all, ownErr := optional.ListAfter(ctx, kinds.RoleBinding, target.Namespace)
	clusterWide, clusterErr := optional.ListAfter(ctx, kinds.ClusterRoleBinding, "")
	maps.Copy(all, clusterWide)
	maps.Copy(all, cv.hooks)
	readErr := errors.Join(ownErr, clusterErr)
	roles := roleSet{optional.FindAfter, optional.ListAfter, map[object.Ref]resolvedRole{}}
	index := indexBindings(all)
	for _, subject := range withGroups(account) {
		for _, b := range slices.Concat(index[""][subject], index[target.Namespace][subject]) {
			role := roles.resolve(ctx, b.role)
			if cv.hooks[b.role] != nil {
				role = resolvedRole{rules: readRules(cv.hooks[b.role])}
			}
			if role.err != nil || isEditor(b.role) || allowsAny(role.rules, verbs, target) {
				return true
			}
		}
	}
	isBare := account.Name == "default" || cv.hooks[account] != nil || cv.FindPlanned(account) != nil
	return readErr != nil && !isBare
}

// allowsAny also counts a rule for only this name.
func allowsAny(rules []rbacv1.PolicyRule, verbs []string, target object.Ref) bool {
	return slices.ContainsFunc(verbs, func(verb string) bool {
		wanted := rbacv1.PolicyRule{
			APIGroups: []string{""}, Resources: []string{strings.ToLower(target.Kind) + "s"}, Verbs: []string{verb}, ResourceNames: []string{target.Name},
		}
		isCovered, _ := validation.Covers(rules, []rbacv1.PolicyRule{wanted})
		return isCovered
	})
}
