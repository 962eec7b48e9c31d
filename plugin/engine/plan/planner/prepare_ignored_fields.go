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
func findIgnoredFields(_ context.Context, s *subject) error {
	c := s.comparison
	var unchanged []fieldpath.Path
	for _, path := range rules.ExcludedPaths(c.policy.Rules, c.schema, c.desired, c.applied, c.live) {
		d := c.finder.Lookup(c.desired, path)
		a := c.finder.Lookup(c.applied, path)
		if d.OK && a.OK && object.Equal(d.V, a.V) && !fields.AreRelated(path, statusPath()) {
			unchanged = append(unchanged, path)
		}
	}
	if len(unchanged) == 0 {
		return nil
	}
	s.Diff.LeftToCluster = append(s.Diff.LeftToCluster, unchanged...)
	ignored := fields.NewPaths(unchanged)
	for _, f := range compare.Bodies(c.desired, c.applied, c.live, c.schema, c.custom, nil).Findings {
		if f.Live.OK && ignored.Covers(f.Path) {
			c.ignored = append(c.ignored, f.Path)
		}
	}
	return nil
}
