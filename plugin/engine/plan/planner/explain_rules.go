package planner

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// hiddenByRules returns the differences that a rule hides from the diff, so that the user can still
// look them up. It skips fields that the files leave empty for the cluster to fill.
func (c *comparison) hiddenByRules() []plan.Difference {
	var out []plan.Difference
	add := func(p fieldpath.Path, because string) {
		d := c.finder.Lookup(c.files, p)
		l := c.finder.Lookup(c.live, p)
		if !d.OK || compare.HoldsNothing(d.V) || compare.Same(fields.SchemaAt(c.schema, p), d, l, c.custom) {
			return
		}
		out = append(out, plan.Difference{
			Path:       p.String(),
			Verdict:    plan.VerdictLeft,
			At:         p,
			Because:    because,
			Live:       l.V,
			HasLive:    l.OK,
			Desired:    d.V,
			HasDesired: d.OK,
		})
	}
	for _, p := range slices.Concat(c.byRules.Left, c.byRules.Removed, c.ignored) {
		add(p, c.decidedBy(p))
	}
	for _, f := range c.leftBecause {
		if !slices.ContainsFunc(out, func(d plan.Difference) bool { return d.At.Equals(f.path) }) {
			add(f.path, f.because)
		}
	}
	for _, p := range c.excludedDifferences() {
		add(p, c.decidedBy(p))
	}
	return out
}

// excludedDifferences returns the excluded paths that differ in the live object but are unchanged
// in the files since the last apply.
func (c *comparison) excludedDifferences() []fieldpath.Path {
	named := func(p fieldpath.Path) bool { return c.finder.Lookup(c.desired, p).OK }
	if !slices.ContainsFunc(c.excluded, named) {
		return nil
	}
	var out []fieldpath.Path
	shown := compare.NewIndex(c.local.Findings)
	excluded := fields.NewPaths(c.excluded)
	for _, f := range compare.Bodies(c.desired, nil, c.live, c.schema, c.custom, nil).Findings {
		if excluded.Covers(f.Path) && !shown.Overlaps(f) {
			out = append(out, f.Path)
		}
	}
	return out
}

// exemptPaths has the paths that aren't compared normally, by reason.
type exemptPaths struct {
	removed, leftByRules, left, excluded fields.Paths
	exclusions                           rules.Rulings
}

// decidedBy describes the rule or other reason that exempts a path from the normal comparison, or
// returns "".
func (c *comparison) decidedBy(p fieldpath.Path) string {
	if c.exempt == nil {
		c.exempt = &exemptPaths{
			removed:     fields.NewPaths(c.byRules.Removed),
			leftByRules: fields.NewPaths(c.byRules.Left),
			left:        fields.NewPaths(c.left),
			excluded:    fields.NewPaths(c.excluded),
			exclusions:  rules.Exclusions(c.policy.Rules, c.schema, c.desired, c.applied, c.live),
		}
	}
	i := slices.IndexFunc(c.leftBecause, func(f leftField) bool { return f.path.Equals(p) })
	if i >= 0 {
		return c.leftBecause[i].because
	}
	by, ruled := c.byRules.RuleAt(p)
	switch {
	case ruled && c.exempt.removed.Covers(p):
		return "removed from the desired object by " + by.String()
	case ruled && c.exempt.leftByRules.Covers(p):
		return "left to the cluster by " + by.String()
	case c.exempt.left.Covers(p) && p.Equals(replicasPath()):
		return "left to the autoscaler"
	case c.exempt.left.Covers(p):
		return "left to the controllers that write it"
	case !c.exempt.excluded.Covers(p):
		return ""
	}
	if by, ok := c.exempt.exclusions.FirstAbove(p); ok {
		return "only compared with the last apply, because of " + by.String()
	}
	return "only compared with the last apply, ignoring changes by controllers"
}

// judgeRuledPaths judges the paths of the files that rules exclude from the comparison, so
// that they can be explained too.
func (c *comparison) judgeRuledPaths(explained *compare.Index) []judgedFinding {
	var out []judgedFinding
	for _, p := range slices.Concat(c.left, c.byRules.Removed) {
		f := compare.Finding{
			Path:    p,
			Desired: c.finder.Lookup(c.files, p),
			Applied: c.finder.Lookup(c.applied, p),
			Live:    c.finder.Lookup(c.live, p),
		}
		if f.Desired.OK && !explained.Touches(p) {
			out = append(out, judgedFinding{Finding: f, verdict: c.judgeRuled(f)})
		}
	}
	return out
}

func (c *comparison) judgeRuled(f compare.Finding) plan.FieldVerdict {
	if f.Live.OK && object.Equal(f.Desired.V, f.Live.V) {
		return plan.VerdictSame
	}
	return plan.VerdictLeft
}
