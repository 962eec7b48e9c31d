package run

import (
	"context"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/component-helpers/auth/rbac/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// mayGrantRights reports whether the run may give the user each missing right before it is needed. If a request fails,
// the rights stay missing.
func mayGrantRights(ctx context.Context, compared *objectPlan, missing []cluster.Permission) bool {
	candidates := slice.Filter(compared.Plan.Objects, func(o *plan.Object) bool {
		isGranting := o.Ref.Group == rbacv1.GroupName || o.Ref.GroupKind() == kinds.Namespace
		return isGranting && o.Op.Writes() && !o.IsRemovedFromFiles()
	})
	if len(candidates) == 0 {
		return false
	}
	user, err := compared.conn.client.WhoAmI(ctx)
	if err != nil {
		return false
	}
	var granting []*plan.Object
	for _, right := range missing {
		i := slices.IndexFunc(candidates, func(o *plan.Object) bool { return mayGrant(o, right, user) })
		if i < 0 {
			return false
		}
		granting = append(granting, candidates[i])
	}
	lacking, err := compared.conn.lookup.FindMissingRights(ctx, objectRights(granting))
	return err == nil && len(lacking) == 0
}

// mayGrant reports whether the write of an object may give the user a right. Some clusters make the creator of a
// Namespace its administrator.
func mayGrant(o *plan.Object, right cluster.Permission, user cluster.User) bool {
	if o.Ref.GroupKind() == kinds.Namespace {
		return o.Ref.Name == right.Namespace
	}
	if o.Ref.Namespace != "" && o.Ref.Namespace != right.Namespace {
		return false
	}
	isUser := func(name string) bool { return name == user.Name || slices.Contains(user.Groups, name) }
	return slices.ContainsFunc(kinds.ListBoundNames(o.Desired.Body), isUser) || hasRule(o.Desired.Body, right)
}

// hasRule reports whether a role allows a request, or takes its rules from other roles.
func hasRule(body map[string]any, right cluster.Permission) bool {
	var role rbacv1.ClusterRole
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(body, &role); err != nil {
		return false // the server refuses it too
	}
	needed := rbacv1.PolicyRule{
		Verbs:         []string{right.Verb},
		APIGroups:     []string{right.Resource.Group},
		Resources:     []string{right.Resource.Resource},
		ResourceNames: []string{right.Name},
	}
	isCovered, _ := validation.Covers(role.Rules, []rbacv1.PolicyRule{needed})
	return isCovered || role.AggregationRule != nil
}
