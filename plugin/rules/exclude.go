package rules

import (
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// ExcludedPaths returns the paths of an object that are compared with the last-applied object
// instead of the live one. The first body that isn't nil decides which rules match, so pass the
// desired object first. A path with only plain keys is returned even if no body has it, since the
// answer of the server may.
func ExcludedPaths(c *Config, s *openapi.Schema, bodies ...map[string]any) []fieldpath.Path {
	if c == nil {
		return nil
	}
	var out []fieldpath.Path
	for _, r := range exclusions(c, s, bodies) {
		out = append(out, r.path)
	}
	return outermost(out)
}

// ExcludedBy returns the rule that excludes a path.
func ExcludedBy(c *Config, s *openapi.Schema, p fieldpath.Path, bodies ...map[string]any) (by Place, ok bool) {
	if c == nil {
		return Place{}, false
	}
	for _, r := range exclusions(c, s, bodies) {
		if len(r.path) <= len(p) && fields.Related(r.path, p) {
			return r.by, true
		}
	}
	return Place{}, false
}

func exclusions(c *Config, s *openapi.Schema, bodies []map[string]any) []ruling {
	first := firstBody(bodies)
	var out []ruling
	for _, rule := range c.LastAppliedExclusions {
		if !selectsAny(rule.Matchers, first) {
			continue
		}
		if keys, ok := rule.Path.Keys(); ok {
			out = append(out, ruling{fields.Path(keys), rule.At})
			continue
		}
		for _, p := range concrete(rule.Path, s, bodies...) {
			out = append(out, ruling{p, rule.At})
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
