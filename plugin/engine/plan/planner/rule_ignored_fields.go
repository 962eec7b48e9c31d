package planner

import (
	"context"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// findIgnoredFields finds the fields that a rule excludes from the comparison and that are
// unchanged in the files since the last apply. An update keeps their live values, because the diff
// doesn't show them. The status is written separately.
func findIgnoredFields(_ context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	var unchanged []fieldpath.Path
	for _, path := range rules.ExcludedPaths(c.policy.Rules, c.schema, c.desired, c.applied, c.live) {
		desired := c.finder.Lookup(c.desired, path)
		applied := c.finder.Lookup(c.applied, path)
		if desired.OK && applied.OK && object.Equal(desired.V, applied.V) && !fields.AreRelated(path, statusPath()) {
			unchanged = append(unchanged, path)
		}
	}
	if len(unchanged) == 0 {
		return nil, nil
	}
	d = objectDecision{exempt(unchanged...)}
	ignored := fields.NewPaths(unchanged)
	for _, f := range compare.Bodies(c.desired, c.applied, c.live, c.schema, c.custom, nil).Findings {
		if f.Live.OK && ignored.Covers(f.Path) {
			d = append(d, ignore(f.Path))
		}
	}
	return d, nil
}
