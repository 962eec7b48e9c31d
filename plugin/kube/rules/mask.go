package rules

import (
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// MaskRules converts the diffMaskRules to rules for a masker of any objects, which are added to
// the built-in rules. A masker selects objects only by group and kind. So if a matcher has more
// criteria, such as a namespace, an annotation or a negation, the result hides more than the rule
// asks for, but never less.
func MaskRules(c *Config) []mask.Rule {
	if c == nil {
		return nil
	}
	var out []mask.Rule
	for _, rule := range c.MaskRules {
		for _, k := range listSelectableKinds(MatchAny, rule.Matchers) {
			out = append(out, mask.Rule{Group: k.group, Kind: k.kind, Paths: []object.Path{maskPath(rule.Path)}})
		}
	}
	return out
}

// MaskRulesFor returns the mask rules that match one of an object's bodies, as rules for the
// object's kind. They are exact, and meant for the diff of this object.
func MaskRulesFor(c *Config, bodies ...map[string]any) []mask.Rule {
	if c == nil {
		return nil
	}
	ref := object.RefOf(firstBody(bodies))
	var out []mask.Rule
	for _, rule := range c.MaskRules {
		chosen := func(body map[string]any) bool { return selectsAny(rule.Matchers, body) }
		if slices.ContainsFunc(bodies, chosen) {
			out = append(out, mask.Rule{Group: ref.Group, Kind: ref.Kind, Paths: []object.Path{maskPath(rule.Path)}})
		}
	}
	return out
}

// HiddenBy returns a function for a hasher. It returns the mask rules that match a built object.
// The hasher replaces the values that they hide by keyed hashes, like the values of Secrets.
func HiddenBy(c *Config) func(body map[string]any) []mask.Rule {
	if c == nil || len(c.MaskRules) == 0 {
		return nil
	}
	return func(body map[string]any) []mask.Rule { return MaskRulesFor(c, body) }
}

// kindName selects objects like mask.Rule. An empty kind selects every object.
type kindName struct{ group, kind string }

// listSelectableKinds returns kinds that include every object which the matchers can select. joined is
// MatchEach if all matchers must match, and MatchAny if one is enough.
func listSelectableKinds(joined MatcherType, matchers []ResourceMatcher) []kindName {
	everything := []kindName{{}}
	var union []kindName
	for _, m := range matchers {
		kinds := kindsOfOne(m)
		narrow := !slices.Contains(kinds, kindName{})
		switch {
		case joined == MatchEach && narrow:
			return kinds // all matchers must match, so the kinds of one of them are enough
		case joined == MatchEach:
		case !narrow:
			return everything
		default:
			union = append(union, kinds...)
		}
	}
	if joined == MatchEach {
		return everything
	}
	return union
}

func kindsOfOne(m ResourceMatcher) []kindName {
	switch m.Type {
	case MatchAny, MatchEach:
		return listSelectableKinds(m.Type, m.Matchers)
	case MatchAPIGroupKind:
		return []kindName{{m.APIGroup, m.Kind}}
	case MatchAPIVersionKind:
		return []kindName{{parseGroup(m.APIVersion), m.Kind}}
	case MatchKindNamespaceName:
		return []kindName{{"*", m.Kind}}
	default:
		return []kindName{{}}
	}
}

func parseGroup(apiVersion string) string {
	return object.RefOf(map[string]any{"apiVersion": apiVersion}).Group
}

// maskPath converts a path. All elements of a list become "*", which also hides all keys of a map.
// So this hides more than the rule asks for, too.
func maskPath(path RulePath) object.Path {
	out := make(object.Path, len(path))
	for i, part := range path {
		switch {
		case part.All, part.Regex != nil:
			out[i] = "*"
		case part.Index != nil:
			out[i] = strconv.Itoa(*part.Index)
		default:
			out[i] = part.Key
		}
	}
	return out
}
