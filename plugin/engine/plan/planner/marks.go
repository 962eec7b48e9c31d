package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// ignoreMarks removes the marks of other tools from the live and the last-applied object, unless
// the user's files set them. kapp stores its own labels in its last-applied object.
func ignoreMarks(_ context.Context, s *subject) error {
	c := s.comparison
	c.userMarks = takeover.MarksIn(c.desired)
	if c.basis != plan.BasisKapp {
		c.userMarks = takeover.MarksIn(c.desired, c.applied)
	}
	c.live = takeover.WithoutMarksExcept(c.live, c.userMarks)
	if c.applied != nil {
		c.applied = takeover.WithoutMarksExcept(c.applied, c.userMarks)
		// kapp's labels stay in selectors and templates, so they count as applied there.
		c.applied = rules.WithInjected(c.policy.Rules, c.schema, c.applied, c.live)
	}
	return nil
}
