package report

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	// maxRulePermissions limits the product of the lists in one rule. A role with a larger rule is compared field by field.
	maxRulePermissions = 20000
	// maxSentenceResources limits the resources and the names in one sentence.
	maxSentenceResources = 12
)

// permission allows one verb on one resource or URL. Without a name, it covers all objects.
type permission struct{ group, resource, name, verb string }

// IsRole reports whether the object is a Role or a ClusterRole.
func (o Object) IsRole() bool {
	kind := schema.FromAPIVersionAndKind(o.APIVersion, o.Kind).GroupKind()
	return kind == kinds.Role || kind == kinds.ClusterRole
}

// ListPermissions returns the permissions of a new role as changes. It returns nil for other objects.
func (o Object) ListPermissions() []Change {
	if !o.IsRole() {
		return nil
	}
	return comparePermissions(nil, o.After["rules"])
}

// comparePermissions returns the permissions that a role loses and gains, in sentences such as "get, list on pods".
// It returns nil if they stay the same, or if a rule is invalid.
func comparePermissions(oldRules, newRules any) []Change {
	before, isOldValid := expandRules(oldRules)
	after, isNewValid := expandRules(newRules)
	if !isOldValid || !isNewValid {
		return nil
	}
	path := Path{{Name: "rules"}}
	var out []Change
	for _, text := range describeMissing(before, after) {
		out = append(out, Change{Path: path, Before: fields.Some(text), IsPermission: true})
	}
	for _, text := range describeMissing(after, before) {
		out = append(out, Change{Path: path, After: fields.Some(text), IsPermission: true})
	}
	return out
}

func expandRules(rules any) (all map[permission]bool, isValid bool) {
	all = map[permission]bool{}
	for _, rule := range asList(rules) {
		permissions := expandRule(asMap(rule))
		if len(permissions) == 0 {
			return nil, false
		}
		for _, p := range permissions {
			all[p] = true
		}
	}
	return all, rules == nil || asList(rules) != nil
}

// expandRule returns nil for a rule that is invalid or too large.
func expandRule(rule map[string]any) []permission {
	lists, isValid := readRule(rule)
	groups := lists["apiGroups"]
	resources := lists["resources"]
	if urls := lists["nonResourceURLs"]; len(urls) > 0 {
		isValid = isValid && len(groups)+len(resources) == 0
		groups = []string{""}
		resources = urls
	}
	names := lists["resourceNames"]
	isValid = isValid && !slices.Contains(names, "")
	if len(names) == 0 {
		names = []string{""}
	}
	size := float64(len(groups)*len(resources)) * float64(len(names)*len(lists["verbs"]))
	if !isValid || size > maxRulePermissions {
		return nil
	}
	var out []permission
	for _, group := range groups {
		for _, resource := range resources {
			for _, name := range names {
				for _, verb := range lists["verbs"] {
					out = append(out, permission{group, resource, name, verb})
				}
			}
		}
	}
	return out
}

// readRule returns the lists of a rule. Any other content makes it invalid.
func readRule(rule map[string]any) (lists map[string][]string, isValid bool) {
	lists = map[string][]string{}
	for key, value := range rule {
		isKnown := slices.Contains([]string{"apiGroups", "resources", "resourceNames", "nonResourceURLs", "verbs"}, key)
		if !isKnown || (value != nil && asList(value) == nil) {
			return nil, false
		}
		for _, item := range asList(value) {
			text, isText := item.(string)
			if !isText {
				return nil, false
			}
			lists[key] = append(lists[key], text)
		}
	}
	return lists, true
}

// describeMissing returns few sentences for the permissions that the other set lacks.
func describeMissing(all, other map[permission]bool) []string {
	var missing []permission
	for p := range all {
		if !other[p] {
			missing = append(missing, p)
		}
	}
	missing = joinPermissions(missing, func(p *permission) *string { return &p.verb }, len(missing))
	missing = joinPermissions(missing, func(p *permission) *string { return &p.name }, maxSentenceResources)
	missing = joinPermissions(missing, func(p *permission) *string { return &p.resource }, maxSentenceResources)
	slices.SortFunc(missing, func(a, b permission) int {
		return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.resource, b.resource), cmp.Compare(a.name, b.name), cmp.Compare(a.verb, b.verb))
	})
	var out []string
	for _, p := range missing {
		text := p.verb + " on " + p.resource
		if p.verb == "*" {
			text = "all verbs (*) on " + p.resource
		}
		if p.name != "" {
			text += " named " + p.name
		}
		if p.group != "" {
			text += " (" + p.group + ")"
		}
		out = append(out, text)
	}
	return out
}

// joinPermissions merges the permissions that only differ in one field, up to limit at a time. An empty field stays apart.
func joinPermissions(list []permission, field func(*permission) *string, limit int) []permission {
	var out []permission
	values := map[permission][]string{}
	for _, p := range list {
		value := *field(&p)
		if value == "" {
			out = append(out, p)
			continue
		}
		*field(&p) = ""
		values[p] = append(values[p], value)
	}
	for p := range values {
		slices.Sort(values[p])
		for part := range slices.Chunk(values[p], limit) {
			joined := p
			*field(&joined) = strings.Join(part, ", ")
			out = append(out, joined)
		}
	}
	return out
}
