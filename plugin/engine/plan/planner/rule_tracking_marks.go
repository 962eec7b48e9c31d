package planner

import (
	"context"
	"fmt"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// takeTrackingMarks makes --adopt remove the marks of Flux and Argo CD, which would prevent a later deletion. A mark
// then counts as a field that was removed from the files, and that an adopted manager owns. So the diff shows it.
func takeTrackingMarks(_ context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	if !c.policy.AdoptApplied {
		return nil, nil
	}
	marks := c.findTrackingMarks()
	if marks.Empty() {
		return nil, nil
	}
	for i, e := range c.ownership.Entries {
		owned := e.Fields.Intersection(marks)
		if owned.Empty() || c.ownership.IsOurs(e.Author) || c.ownership.Adopted(e.Author) {
			continue
		}
		for p := range e.Fields.Intersection(marks).All() {
			owned.Insert(p[:len(p)-1].Copy()) // otherwise the manager would keep an empty map
		}
		rest, err := e.WithFields(e.Fields.Difference(owned))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.Ref, err)
		}
		d = append(d, takeFields(i, owned, rest))
	}
	return append(d, rewriteApplied(func(applied map[string]any) map[string]any { // without it, the owned fields count as applied
		for p := range marks.All() {
			applied = fields.Set(applied, p, c.finder.Lookup(c.live, p).V)
		}
		return applied
	})), nil
}

// findTrackingMarks returns the live marks that a program has written, and that the files lack.
func (c *comparison) findTrackingMarks() *fieldpath.Set {
	marks := fieldpath.NewSet()
	for _, p := range prune.ListTrackingMarks() {
		if !c.finder.Lookup(c.live, p).OK || c.finder.Lookup(c.desired, p).OK {
			continue
		}
		isProgram := func(a compare.Author) bool { return !c.isByHand(a) }
		if len(c.ownership.Filter(compare.Finding{Path: p}, isProgram)) > 0 {
			marks.Insert(p)
		}
	}
	return marks
}
