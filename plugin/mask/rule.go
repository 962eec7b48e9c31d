package mask

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Rule selects secret values of objects.
type Rule struct {
	// Group and Kind select the objects. An empty Kind selects all objects. Group "*"
	// selects all groups, and an empty Group selects the core group.
	Group, Kind string
	// Paths select the values. If a path leads to a mapping, each of its values is
	// masked and the keys stay visible.
	Paths []object.Path
	// Open reverses the rule if it isn't nil: all top-level fields are masked except
	// these. This also covers misspelt fields such as stringdata and Data.
	Open []string
}

// builtInRules always apply. They mask the content of Secrets,
// and annotations in which tools store a previous version of the whole object.
var builtInRules = append(secretRules(), Rule{Paths: formerObjects()})

// secretRules returns the rules for the kind Secret. For the built-in kind, they mask
// everything except the fields that describe the object. For kinds named Secret in
// other groups, they mask data and stringData.
func secretRules() []Rule {
	return []Rule{
		{
			Kind:  "Secret",
			Paths: formerObjects(),
			Open:  []string{"apiVersion", "kind", "metadata", "type", "immutable"},
		},
		{
			Group: "*",
			Kind:  "Secret",
			Paths: append(formerObjects(), object.Path{"data"}, object.Path{"stringData"}),
		},
	}
}

func formerObjects() []object.Path {
	return []object.Path{
		{"metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"},
		{"metadata", "annotations", "kapp.k14s.io/original*"},
		{"metadata", "annotations", "objectset.rio.cattle.io/applied"},
	}
}

func (r Rule) selects(group, kind string) bool {
	if r.Kind == "" {
		return true
	}
	return strings.EqualFold(r.Kind, kind) && (r.Group == "*" || r.Group == group)
}

// findOwnRules returns the rules that follow from the content of an object.
func findOwnRules(body map[string]any) []Rule {
	return append(sensitiveRules(body), findCredentialRules(body)...)
}

// findCredentialRules selects the credentials of a PackageRepository, which can't refer to a Secret.
// A repository without credentials gets no rule, so its hash and its saved plan need no key.
func findCredentialRules(body map[string]any) []Rule {
	if body["kind"] != kinds.PackageRepository.Kind || object.GVKOf(body).Group != kinds.PackageRepository.Group {
		return nil
	}
	var paths []object.Path
	registry, _ := object.Field(body, "spec", "registry").(map[string]any)
	for _, key := range sortedKeys(registry) {
		isCredential := strings.EqualFold(key, "password") || strings.EqualFold(key, "dockerCfg")
		if isCredential && registry[key] != nil && registry[key] != "" {
			paths = append(paths, object.Path{"spec", "registry", key})
		}
	}
	return HidePaths(object.RefOf(body), paths)
}

// sensitiveRules reads Nelm's annotations werf.io/sensitive and
// werf.io/sensitive-paths. If the paths can't be parsed, everything except the identity
// is masked. The value "false" doesn't disable other rules, so a Secret stays masked.
func sensitiveRules(body map[string]any) []Rule {
	annotations, _ := object.Field(body, "metadata", "annotations").(map[string]any)
	var rules []Rule
	if value, ok := annotations["werf.io/sensitive"]; ok && value != "false" {
		rules = append(rules, hideAll())
	}
	if value, ok := annotations["werf.io/sensitive-paths"]; ok {
		text, _ := value.(string)
		paths, ok := parseJSONPaths(text)
		if !ok {
			return append(rules, hideAll())
		}
		rules = append(rules, Rule{Paths: paths})
	}
	return rules
}

func hideAll() Rule {
	return Rule{Open: []string{"apiVersion", "kind", "metadata"}}
}

// HideValues returns the rules that mask everything of an object except its identity.
func HideValues(of object.Ref) []Rule {
	rule := hideAll()
	rule.Group = of.Group
	rule.Kind = of.Kind
	rule.Paths = []object.Path{{"metadata", "annotations"}, {"metadata", "labels"}}
	return []Rule{rule}
}
