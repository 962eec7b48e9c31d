package planner

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// acceptRespelled treats the canonical form of a last applied quantity or duration as that value, if a
// controller wrote it. A controller that decodes a custom resource and writes it back turns 1h into
// 1h0m0s. The server does that itself for built-in kinds.
func acceptRespelled(_ context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	mayRespell := func(e compare.Owner) bool { return e.Author.Subresource == "" && c.isController(e.Author) }
	if !c.custom || c.applied == nil || !slices.ContainsFunc(c.ownership.Entries, mayRespell) {
		return nil, nil
	}
	var inApplied, inFiles []fields.Edit
	for _, f := range compare.Bodies(c.applied, c.applied, c.live, c.schema, true, nil).Findings {
		if !object.IsCanonicalForm(f.Live.V, f.Applied.V) || fields.AreRelated(f.Path, statusPath()) {
			continue
		}
		owners := c.ownership.AllButUs(f)
		if !slices.ContainsFunc(owners, c.isController) || slices.ContainsFunc(owners, compare.Author.IsServerSideTool) {
			continue
		}
		respelled := fields.Edit{Path: f.Path, To: f.Live}
		d = append(d, accept(f.Path))
		inApplied = append(inApplied, respelled)
		if object.Equal(c.finder.Lookup(c.desired, f.Path).V, f.Applied.V) {
			inFiles = append(inFiles, respelled)
		}
	}
	return append(d, edit(inFiles, inApplied)), nil
}

// isController reports whether a manager is neither a person's tool nor a known deploying tool.
func (c *comparison) isController(a compare.Author) bool {
	return !c.ownership.IsOurs(a) && !c.ownership.Adopted(a) && !a.IsServerSideTool() && !c.isByHand(a)
}
