package rules

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// InjectionPaths returns the paths of the live object at which injectionRules let a platform add
// items or replace a placeholder. c may be nil.
func InjectionPaths(c *Config, s *openapi.Schema, desired, live map[string]any) []fieldpath.Path {
	if c == nil {
		return nil
	}
	var out []fieldpath.Path
	for _, rule := range c.InjectionRules {
		if selectsAny(rule.Matchers, desired) {
			out = append(out, concrete(rule.Path, s, live)...)
		}
	}
	return outermost(out)
}
