package rules

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// ExcludedPaths returns the paths of an object that are compared with the last-applied object
// instead of the live one. The first body that isn't nil decides which rules match, so pass the
// desired object first. A path with only plain keys is returned even if no body has it, since the
// answer of the server may.
func ExcludedPaths(c *Config, s *openapi.Schema, bodies ...map[string]any) []fieldpath.Path {
	all := Exclusions(c, s, bodies...)
	return all.outermost()
}

// Exclusions returns the paths of ExcludedPaths with their rules.
func Exclusions(c *Config, s *openapi.Schema, bodies ...map[string]any) (out Rulings) {
	if c == nil {
		return out
	}
	first := firstBody(bodies)
	for _, rule := range c.LastAppliedExclusions {
		if !selectsAny(rule.Matchers, first) {
			continue
		}
		if keys, ok := rule.Path.Keys(); ok {
			out.add(fields.Path(keys), rule.At)
			continue
		}
		for _, p := range concrete(rule.Path, s, bodies...) {
			out.add(p, rule.At)
		}
	}
	return out
}

func firstBody(bodies []map[string]any) map[string]any {
	for _, body := range bodies {
		if body != nil {
			return body
		}
	}
	return nil
}

// exclusionRule reads a rule that excludes a field from a diff.
func (r *reader) exclusionRule(n *yamlio.Node, at string) FieldRule {
	return r.ruleAbout(n, at, pathUse{regex: true, keyLast: true})
}
