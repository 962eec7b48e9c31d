package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// keepKappLabels copies kapp's labels from the live selectors and templates to the desired object,
// unless Policy.DropKappLabels is set.
func keepKappLabels(_ context.Context, t *target) error {
	policy := t.planner.Policy
	if !policy.DropKappLabels {
		t.rewrite(func(body map[string]any) map[string]any {
			return rules.WithInjected(policy.Rules, t.schema, body, t.Live)
		})
	}
	return nil
}
