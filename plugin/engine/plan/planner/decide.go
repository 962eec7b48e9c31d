package planner

import (
	"context"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// decideOp sets the operation, the differences and both sides of the diff.
func decideOp(_ context.Context, s *subject) error {
	c := s.comparison
	if !c.mayDiffer() && c.result == nil && c.dryRunErr == nil {
		s.Hidden = c.hiddenByRules()
		return nil
	}
	d := decide(c)
	s.SetOp(d.op, "")
	if d.op == plan.OpRefuse {
		s.Remedy = plan.ForceConflicts
	}
	s.Request.Force = d.force
	s.Differences = d.shown
	s.Hidden = append(d.hidden, c.hiddenByRules()...)
	if c.dryRunErr == nil {
		s.Request.Status = c.changedStatus()
	}
	if len(d.shown) > 0 {
		s.Diff.Before, s.Diff.After = c.diffSides()
		s.Diff.FullBefore = c.live
		s.Diff.FullAfter = c.result
	}
	return nil
}

// operation is the result of decide: the operation and the differences of one object.
type operation struct {
	op            plan.Op
	force         bool
	shown, hidden []plan.Difference
}

// decide turns the verdicts of one existing object into one operation. One conflict refuses the
// whole object, unless conflicts are forced.
func decide(c *comparison) operation {
	var out operation
	hasConflict := false
	for _, j := range judgeAll(c) {
		if j.verdict == plan.VerdictIneffective || (j.verdict == plan.VerdictServer && !j.asked) {
			out.hidden = append(out.hidden, c.newDifference(j))
			continue
		}
		shown := c.newDifference(j)
		shown.IsByHand = c.overwritesHandEdit(j)
		shown.LosesSecret = c.overwritesSecretValue(j)
		out.shown = append(out.shown, shown)
		out.force = out.force ||
			j.overrules ||
			j.verdict == plan.VerdictDrift ||
			(j.verdict == plan.VerdictChange && c.ownership.HasAdoptedOwner(j.Finding))
		hasConflict = hasConflict || j.verdict == plan.VerdictConflict
	}
	switch {
	case hasConflict && !c.policy.ForceConflicts:
		out.op = plan.OpRefuse
		return out
	case len(out.shown) > 0:
		out.op = plan.OpUpdate
	case c.adopts:
		out.op = plan.OpAdopt
	}
	out.force = out.force || hasConflict || isOwnedWithOtherSpelling(c)
	return out
}

// isOwnedWithOtherSpelling reports whether another manager owns a value that the files spell
// differently. The files may omit a default, use another form of a quantity, or have a value that
// the server reverts. The dry-run shows no change, but the server compares literally and would
// report a conflict.
func isOwnedWithOtherSpelling(c *comparison) bool {
	if c.result == nil {
		return false
	}
	for _, entry := range c.ownership.Entries {
		if c.ownership.IsOurs(entry.Author) {
			continue
		}
		found := false
		entry.Fields.Leaves().Iterate(func(p fieldpath.Path) {
			d := c.finder.Lookup(c.desired, p)
			l := c.finder.Lookup(c.live, p)
			found = found || (d.OK && l.OK && !object.Equal(d.V, l.V))
		})
		if found {
			return true
		}
	}
	return false
}

// diffSides returns both sides of the text diff. The diff never shows the status that controllers
// wrote.
func (c *comparison) diffSides() (before, after map[string]any) {
	after = c.result
	verified := c.result != nil
	if !verified {
		after = c.desired
	}
	before, after = compare.Sides(compare.WithoutStatus(c.live), compare.WithoutStatus(after), c.desired, c.applied, c.schema, verified)
	if verified {
		after = markAllocated(after, c.live, c.desired)
	}
	copyStatus(before, c.applied)
	copyStatus(after, c.desired)
	return before, after
}

func copyStatus(to, from map[string]any) {
	if status, ok := from["status"]; ok {
		to["status"] = status
	}
}

// changedStatus returns the desired status if it changed since the last apply, or nil.
func (c *comparison) changedStatus() map[string]any {
	if c.status == nil || object.Equal(c.status, c.applied["status"]) {
		return nil
	}
	return c.status
}
