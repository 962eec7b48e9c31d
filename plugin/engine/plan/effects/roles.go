package effects

import (
	"cmp"
	"context"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

var groupKind = schema.GroupKind{Group: rbacv1.GroupName, Kind: rbacv1.GroupKind}

// binding is a RoleBinding or ClusterRoleBinding.
type binding struct {
	ref, role object.Ref
	subjects  []object.Ref
}

func isBinding(ref object.Ref) bool {
	return ref.GroupKind() == kinds.RoleBinding || ref.GroupKind() == kinds.ClusterRoleBinding
}

func readBinding(ref object.Ref, body map[string]any) binding {
	b := binding{ref: ref, role: newRef(kinds.ClusterRole, "", "")}
	for _, l := range links.Find(ref, body) {
		if l.Use != links.AsSubject {
			b.role = l.Target
		}
	}
	for _, s := range fields.MapsAt(body, "subjects") {
		subject := object.Ref{Group: rbacv1.GroupName, Kind: fields.TextAt(s, "kind"), Name: fields.TextAt(s, "name")}
		if subject.Kind == kinds.ServiceAccount.Kind {
			subject = newRef(kinds.ServiceAccount, cmp.Or(fields.TextAt(s, "namespace"), ref.Namespace), subject.Name)
		}
		b.subjects = append(b.subjects, subject)
	}
	return b
}

// indexBindings returns the bindings among objects by their namespace, and then by each subject.
func indexBindings(all view.Bodies) map[string]map[object.Ref][]binding {
	index := map[string]map[object.Ref][]binding{}
	for ref, body := range all {
		if !isBinding(ref) {
			continue
		}
		if index[ref.Namespace] == nil {
			index[ref.Namespace] = map[object.Ref][]binding{}
		}
		b := readBinding(ref, body)
		for _, subject := range b.subjects {
			index[ref.Namespace][subject] = append(index[ref.Namespace][subject], b)
		}
	}
	return index
}

// withGroups returns a subject, and the groups that it always belongs to.
func withGroups(subject object.Ref) []object.Ref {
	all := []object.Ref{subject}
	if subject.GroupKind() == kinds.ServiceAccount {
		all = append(all, newRef(groupKind, "", "system:serviceaccounts"), newRef(groupKind, "", "system:serviceaccounts:"+subject.Namespace))
	}
	if subject.GroupKind() == kinds.ServiceAccount || !strings.HasPrefix(subject.Name, "system:") {
		all = append(all, newRef(groupKind, "", "system:authenticated"))
	}
	return all
}

func readRules(role map[string]any) []rbacv1.PolicyRule {
	return decode[rbacv1.ClusterRole](map[string]any{"rules": role["rules"]}).Rules
}

// roleSet reads the roles before or after the plan. It isn't safe for concurrent use.
type roleSet struct {
	find func(context.Context, object.Ref) (map[string]any, error)
	list func(context.Context, schema.GroupKind, string) (view.Bodies, error)
	done map[object.Ref]resolvedRole
}

type resolvedRole struct {
	rules []rbacv1.PolicyRule
	// parts are the role and the roles that it aggregates.
	parts []object.Ref
	err   error
}

// resolve returns the rules of a role. It aggregates them as the controller will.
func (s roleSet) resolve(ctx context.Context, ref object.Ref) resolvedRole {
	if role, found := s.done[ref]; found {
		return role
	}
	role := resolvedRole{parts: []object.Ref{ref}}
	isPart := map[object.Ref]bool{ref: true}
	for i := 0; i < len(role.parts); i++ {
		body, err := s.find(ctx, role.parts[i])
		selectors := fields.MapsAt(fields.MapAt(body, "aggregationRule"), "clusterRoleSelectors")
		if role.err == nil {
			role.err = err
		}
		if len(selectors) == 0 {
			role.rules = append(role.rules, readRules(body)...)
			continue
		}
		all, err := s.list(ctx, kinds.ClusterRole, "")
		if role.err == nil {
			role.err = err
		}
		for _, part := range selectRoles(all, selectors) {
			if !isPart[part] {
				role.parts = append(role.parts, part)
				isPart[part] = true
			}
		}
	}
	s.done[ref] = role
	return role
}

func selectRoles(all view.Bodies, selectors []map[string]any) []object.Ref {
	var out []object.Ref
	for _, body := range selectors {
		selector := kinds.ParseSelector(body)
		for _, ref := range sortRefs(all) {
			if selector != nil && selector.Matches(kinds.ReadLabels(fields.MapAt(all[ref], "metadata", "labels"))) {
				out = append(out, ref)
			}
		}
	}
	return out
}
