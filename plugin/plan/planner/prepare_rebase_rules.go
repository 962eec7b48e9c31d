package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// applyRebaseRules removes the fields that rules remove, and leaves others to the cluster. It first
// keeps the bodies as the user wrote them, for explanations.
func applyRebaseRules(_ context.Context, s *subject) error {
	c := s.comparison
	c.files = c.desired
	c.last = c.applied
	c.byRules = rules.Rebase(c.policy.Rules, c.schema, c.desired, c.live)
	removed := c.byRules.Removed
	if len(removed) > 0 {
		s.rewrite(func(body map[string]any) map[string]any { return fields.Remove(body, removed...) })
	}
	c.left = append(c.left, c.byRules.Left...)
	return nil
}
