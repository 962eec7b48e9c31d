package planner

import (
	"context"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// keepLiveValues makes an update keep the fields that are left to the cluster or ignored. They
// don't count as differences (docs/reference/diff.md).
func keepLiveValues(_ context.Context, s *subject) error {
	c := s.comparison
	s.Diff.LeftToCluster = slices.Concat(c.left, c.byRules.Copied, s.Diff.LeftToCluster)
	kept := slices.Concat(c.left, c.ignored)
	if len(kept) == 0 {
		return nil
	}
	keep := func(body map[string]any) map[string]any { return withLiveValues(body, c.live, c.ownership, kept) }
	rewrite(keep)(s)
	rewriteApplied(keep)(s)
	return nil
}

// withLiveValues sets the live value at each path that this tool owns, because omitting the field
// would reset it. It omits the other paths.
func withLiveValues(body, live map[string]any, own compare.Ownership, paths []fieldpath.Path) map[string]any {
	ours := own.Owned()
	var finder fields.Finder
	var edits []fields.Edit
	for _, p := range paths {
		l := finder.Lookup(live, p)
		switch {
		case !l.OK:
		case compare.Holds(ours, p):
			edits = append(edits, fields.Edit{Path: p, To: l})
		default:
			edits = append(edits, fields.Edit{Path: p})
		}
	}
	return fields.Apply(body, edits)
}
