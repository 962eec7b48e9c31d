package planner

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// hiddenByRules returns the differences that a rule hides from the diff, so that the user can still
// look them up. It skips fields that the files leave empty for the cluster to fill.
func (c *comparison) hiddenByRules() []plan.Difference {
	var out []plan.Difference
	add := func(p fieldpath.Path, because string) {
		d, l := c.finder.Lookup(c.files, p), c.finder.Lookup(c.live, p)
		if !d.OK || compare.HoldsNothing(d.V) || compare.Same(fields.SchemaAt(c.schema, p), d, l, c.custom) {
			return
		}
		out = append(out, plan.Difference{
			Path: p.String(), Verdict: plan.VerdictLeft, At: p, Because: because,
			Live: l.V, HasLive: l.OK, Desired: d.V, HasDesired: d.OK,
		})
	}
	for _, p := range slices.Concat(c.byRules.Left, c.byRules.Removed, c.ignored) {
		add(p, c.decidedBy(p))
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
	for _, f := range compare.Bodies(c.desired, nil, c.live, c.schema, c.custom, nil).Findings {
		if fields.Within(f.Path, c.excluded) && !shown.Overlaps(f) {
			out = append(out, f.Path)
		}
	}
	return out
}

// decidedBy describes the rule or other reason that exempts a path from the normal comparison, or
// returns "".
func (c *comparison) decidedBy(p fieldpath.Path) string {
	within := func(list []fieldpath.Path) bool {
		return slices.ContainsFunc(list, func(q fieldpath.Path) bool { return len(q) <= len(p) && fields.Related(q, p) })
	}
	by, ruled := c.byRules.RuleAt(p)
	switch {
	case ruled && within(c.byRules.Removed):
		return "removed from the desired object by " + by.String()
	case ruled && within(c.byRules.Left):
		return "left to the cluster by " + by.String()
	case within([]fieldpath.Path{replicasPath()}) && within(c.left):
		return "left to the autoscaler"
	case within(c.left):
		return "left to the controllers that write it"
	case !within(c.excluded):
		return ""
	}
	if by, ok := rules.ExcludedBy(c.policy.Rules, c.schema, p, c.desired, c.applied, c.live); ok {
		return "only compared with the last apply, because of " + by.String()
	}
	return "only compared with the last apply, ignoring changes by controllers"
}

// judgeRuledPaths judges the paths of the files that rules exclude from the comparison, so
// that they can be explained too.
func (c *comparison) judgeRuledPaths(explained *compare.Index) []judged {
	var out []judged
	for _, p := range slices.Concat(c.left, c.byRules.Removed) {
		f := compare.Finding{Path: p, Desired: c.finder.Lookup(c.files, p), Applied: c.finder.Lookup(c.applied, p), Live: c.finder.Lookup(c.live, p)}
		if f.Desired.OK && !explained.Touches(p) {
			out = append(out, judged{Finding: f, verdict: c.judgeRuled(f)})
		}
	}
	return out
}

func (c *comparison) judgeRuled(f compare.Finding) plan.Verdict {
	if f.Live.OK && object.Equal(f.Desired.V, f.Live.V) {
		return plan.VerdictSame
	}
	return plan.VerdictLeft
}
