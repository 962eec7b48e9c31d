package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// keepKappLabels copies kapp's labels from the live selectors and templates to the desired object,
// unless Policy.DropKappLabels is set.
func keepKappLabels(_ context.Context, s *subject) (objectDecision, error) {
	policy := s.planner.Policy
	if policy.DropKappLabels {
		return nil, nil
	}
	return objectDecision{rewrite(func(body map[string]any) map[string]any {
		return rules.WithInjected(policy.Rules, s.schema, body, s.Live)
	})}, nil
}
