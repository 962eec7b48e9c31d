package effects

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const gainedRights = "gained permissions"

// permission is one verb on one resource. An empty namespace means the whole cluster.
type permission struct {
	namespace, resource, verb string
	isSensitive               bool
}

// gain has the new rights of one subject, each with the changes that grant it.
type gain map[permission][]*view.Change

// rightsCheck compares the rights of subjects before and after a plan.
type rightsCheck struct {
	*clusterView
	before, after roleSet
	// old has the live bindings that may matter, see indexBindings.
	old map[string]map[object.Ref][]binding
	// held has the rules that a subject has now in a namespace.
	held      map[heldKey]ruleIndex
	gains     map[object.Ref]gain
	unchecked []finding
}

type heldKey struct {
	namespace string
	subject   object.Ref
}

// findGainedRights reports each subject that gets a right that none of its bindings grants now.
func findGainedRights(ctx context.Context, cv *clusterView) []finding {
	namespaces, suspects := cv.groupByNamespace(cv.mayGrant)
	if len(namespaces) == 0 {
		return nil
	}
	r := &rightsCheck{
		clusterView: cv,
		gains:       map[object.Ref]gain{},
		held:        map[heldKey]ruleIndex{},
		before:      roleSet{cv.FindBefore, cv.ListBefore, map[object.Ref]resolvedRole{}},
		after:       roleSet{cv.FindAfter, cv.ListAfter, map[object.Ref]resolvedRole{}},
	}
	bindings := r.listBindings(ctx, namespaces, suspects)
	r.old = indexBindings(bindings)
	for _, c := range cv.ListChanges() {
		if isBinding(c.Ref) {
			bindings[c.Ref] = c.After
		}
	}
	changesClusterRole := slices.ContainsFunc(suspects[""], func(c *view.Change) bool { return c.Is(kinds.ClusterRole) })
	for _, ref := range sortRefs(bindings) {
		b := readBinding(ref, bindings[ref])
		mayGainRights := len(b.subjects) > 0 &&
			(cv.mayGrant(cv.FindChange(ref)) || cv.mayGrant(cv.FindChange(b.role)) || (changesClusterRole && b.role.Namespace == ""))
		if mayGainRights {
			r.addGains(ctx, b)
		}
	}
	return append(r.describeGains(), r.unchecked...)
}

// mayGrant reports whether a change may add rights. c may be nil.
func (cv *clusterView) mayGrant(c *view.Change) bool {
	switch {
	case c == nil || c.After == nil:
		return false
	case isBinding(c.Ref):
		return c.DiffersAt("subjects") || c.DiffersAt("roleRef")
	case !c.Is(kinds.Role, kinds.ClusterRole):
		return false
	}
	return cv.widensRole[c]() ||
		(c.Is(kinds.ClusterRole) && (c.DiffersAt("aggregationRule") || c.DiffersAt("metadata", "labels")))
}

// listBindings returns the live bindings that may refer to a changed role, or already grant a right.
func (r *rightsCheck) listBindings(ctx context.Context, namespaces []string, suspects map[string][]*view.Change) view.Bodies {
	clusterWide, clusterErr := r.ListBefore(ctx, kinds.ClusterRoleBinding, "")
	all := maps.Clone(clusterWide)
	for _, namespace := range namespaces {
		roles := slice.Filter(suspects[namespace], func(c *view.Change) bool { return !isBinding(c.Ref) })
		if namespace == "" && len(roles) == 0 {
			continue
		}
		found, err := r.ListBefore(ctx, kinds.RoleBinding, namespace)
		maps.Copy(all, found)
		if namespace == "" && err == nil && clusterErr == nil {
			break // the list covers all namespaces
		}
		if namespace == "" && clusterErr != nil {
			err = clusterErr
		}
		for _, c := range roles {
			if err != nil {
				r.unchecked = append(r.unchecked, notChecked(c.Ref, gainedRights, err))
			}
		}
	}
	return all
}

// addGains adds the rights of a binding that its subjects don't have yet.
func (r *rightsCheck) addGains(ctx context.Context, b binding) {
	role := r.after.resolve(ctx, b.role)
	var causes []*view.Change
	c := r.FindChange(b.ref)
	if r.mayGrant(c) {
		causes = append(causes, c)
		if role.err != nil {
			r.unchecked = append(r.unchecked, notChecked(b.ref, gainedRights, role.err))
		}
	} else {
		for _, ref := range role.parts {
			if r.mayGrant(r.FindChange(ref)) {
				causes = append(causes, r.FindChange(ref))
			}
		}
	}
	if len(causes) == 0 {
		return
	}
	for _, subject := range b.subjects {
		held := r.listHeld(ctx, b.ref.Namespace, subject)
		for _, rule := range held.findUncovered(role.rules) {
			if r.gains[subject] == nil {
				r.gains[subject] = gain{}
			}
			added := newRight(b.ref.Namespace, rule)
			added.isSensitive = added.isSensitive && !held.extendsWildcard(rule)
			r.gains[subject][added] = append(r.gains[subject][added], causes...)
		}
	}
}

// listHeld returns the rules that a subject has now in a namespace, or in the whole cluster.
func (r *rightsCheck) listHeld(ctx context.Context, namespace string, subject object.Ref) ruleIndex {
	key := heldKey{namespace, subject}
	index := r.held[key]
	if index != nil {
		return index
	}
	var held []rbacv1.PolicyRule
	for _, scope := range slices.Compact([]string{"", namespace}) {
		for _, member := range withGroups(subject) {
			for _, old := range r.old[scope][member] {
				held = append(held, r.before.resolve(ctx, old.role).rules...)
			}
		}
	}
	r.held[key] = indexRules(held)
	return r.held[key]
}

// newRight converts a rule with one verb, and with one resource or URL.
func newRight(namespace string, rule rbacv1.PolicyRule) permission {
	verb := rule.Verbs[0]
	group := strings.Join(rule.APIGroups, "")
	resource := strings.Join(slices.Concat(rule.Resources, rule.NonResourceURLs), "")
	isSensitive := slices.Contains([]string{"escalate", "bind", "impersonate"}, verb) ||
		group == "*" ||
		(kinds.IsBuiltIn(group) && (verb == "*" || resource == "*"))
	if group == "" && resource == "secrets" {
		isSensitive = len(rule.ResourceNames) == 0
	}
	base, sub, _ := strings.Cut(resource, "/")
	if group != "" {
		resource = strings.TrimSuffix(base+"."+group+"/"+sub, "/")
	}
	if len(rule.ResourceNames) > 0 {
		resource += " named " + rule.ResourceNames[0]
	}
	return permission{namespace, resource, verb, isSensitive}
}

func (r *rightsCheck) describeGains() []finding {
	var installed, existing []object.Ref
	sensitive := sets.New[string]()
	applied := r.listAppliedManifests()
	for _, subject := range sortRefs(r.gains) {
		g := r.gains[subject]
		if !r.isNewlyInstalled(subject, applied) {
			existing = append(existing, subject)
			continue
		}
		installed = append(installed, subject)
		for added := range g {
			if added.isSensitive {
				sensitive.Insert(added.resource)
			}
		}
	}
	out := r.describeSubjects(existing)
	if len(installed) == 0 {
		return out
	}
	f := inform(installed[0], "is new and gets its permissions")
	if len(installed) > 1 {
		f = inform(installed[0], "and %s get their permissions", wording.Count(len(installed)-1, "other new account"))
	}
	if len(sensitive) > 0 {
		f.text += ", also on " + wording.List(sets.List(sensitive), maxNames)
	}
	return append(out, f)
}

// describeSubjects returns a finding for each subject. Many subjects that gain the same from the same
// changes, each in its namespaces, share one.
func (r *rightsCheck) describeSubjects(subjects []object.Ref) (out []finding) {
	var keys []string
	groups := map[string][]object.Ref{}
	for _, subject := range subjects {
		parts := sets.New[string]()
		for added, causes := range r.gains[subject] {
			for _, c := range causes {
				parts.Insert(fmt.Sprintln(c.Ref, added.resource, added.verb, added.namespace == ""))
			}
		}
		key := strings.Join(sets.List(parts), "")
		groups[key] = append(groups[key], subject)
		if len(groups[key]) == 1 {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		namespaces := sets.New[string]()
		for _, subject := range groups[key] {
			for added := range r.gains[subject] {
				namespaces.Insert(added.namespace)
			}
		}
		for _, subject := range groups[key] {
			out = append(out, r.gains[subject].describe(subject))
			others := len(groups[key]) - 1
			if others > 0 && len(namespaces) > maxNames {
				out[len(out)-1].text += fmt.Sprintf(", like %s; %d namespaces bind the role",
					wording.Count(others, "other subject"), len(namespaces))
				break
			}
		}
	}
	return out
}

// isNewlyInstalled reports whether a ServiceAccount is created by the first installation of a manifest.
func (r *rightsCheck) isNewlyInstalled(subject object.Ref, applied sets.Set[string]) bool {
	creation := cmp.Or(r.FindChange(subject), r.FindChange(newRef(kinds.Namespace, "", subject.Namespace)))
	return creation != nil && creation.Before == nil && !applied.Has(creation.Manifest)
}

// listAppliedManifests returns the manifests that are installed before the plan. The data that a destroy has left doesn't count.
func (r *rightsCheck) listAppliedManifests() sets.Set[string] {
	destroyed := sets.New[string]()
	for _, m := range r.plan.Manifests {
		if m.Record != nil && m.Record.LastRun.Operation == state.OperationDestroy {
			destroyed.Insert(m.Name)
		}
	}
	isRemnant := func(manifest string, ref object.Ref) bool { return destroyed.Has(manifest) && prune.IsProtected(ref) }
	applied := sets.New[string]()
	for _, o := range slices.Concat(r.plan.Objects, r.plan.Omitted) {
		kind := o.Ref.GroupKind()
		outlives := kind == kinds.Namespace || kind == kinds.CustomResourceDefinition || plan.IsKeptFor(o.Live, o.Manifest)
		if (o.Live != nil || o.Past.Missing) && !outlives && !isRemnant(o.Manifest, o.Ref) {
			applied.Insert(o.Manifest)
		}
	}
	for _, l := range r.plan.Leftover {
		if !isRemnant(l.Manifest, l.Ref()) {
			applied.Insert(l.Manifest)
		}
	}
	return applied
}

// describe names the sensitive rights first. Their changes are the causes of a warning.
func (g gain) describe(subject object.Ref) finding {
	sensitive := gain{}
	other := gain{}
	for added, causes := range g {
		_, isEverywhere := g[permission{"", added.resource, added.verb, added.isSensitive}]
		if isEverywhere && added.namespace != "" {
			continue
		}
		if added.isSensitive {
			sensitive[added] = causes
		} else {
			other[added] = causes
		}
	}
	parts := wording.Shorten(append(sensitive.listPhrases(), other.listPhrases()...), maxNames)
	f := warn(subject, "gains %s", strings.Join(parts, "; "))
	reasons := sensitive
	if len(sensitive) == 0 {
		f.severity = plan.SeverityInfo
		reasons = other
	}
	causes := sets.New[*view.Change]()
	for _, list := range reasons {
		causes.Insert(list...)
	}
	return f.causedBy(causes.UnsortedList()...)
}

// listPhrases returns texts such as "get, list on pods, services in namespace shop".
func (g gain) listPhrases() []string {
	verbs := map[permission][]string{}
	for added := range g {
		key := permission{namespace: added.namespace, resource: added.resource}
		verbs[key] = append(verbs[key], added.verb)
	}
	resources := map[string][]string{} // by namespace and verbs
	for key, list := range verbs {
		slices.Sort(list)
		group := key.namespace + " " + strings.Join(list, ", ")
		resources[group] = append(resources[group], key.resource)
	}
	var out []string
	for _, group := range fields.SortedKeys(resources) {
		namespace, verbs, _ := strings.Cut(group, " ")
		scope := "in the whole cluster"
		if namespace != "" {
			scope = "in namespace " + namespace
		}
		slices.Sort(resources[group])
		out = append(out, verbs+" on "+wording.List(resources[group], maxNames)+" "+scope)
	}
	return out
}
