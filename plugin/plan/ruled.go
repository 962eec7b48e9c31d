package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// hiddenByRules returns the differences that a rule hides from the diff, so that the user can still
// look them up. It skips fields that the files leave empty for the cluster to fill.
func (e evidence) hiddenByRules() []Difference {
	var out []Difference
	add := func(p fieldpath.Path, because string) {
		d, l := fields.Lookup(e.files, p), fields.Lookup(e.live, p)
		if !d.OK || compare.HoldsNothing(d.V) || compare.Same(fields.SchemaAt(e.schema, p), d, l, e.custom) {
			return
		}
		out = append(out, Difference{
			Path: p.String(), Verdict: VerdictLeft, at: p, Because: because,
			Live: l.V, HasLive: l.OK, Desired: d.V, HasDesired: d.OK,
		})
	}
	for _, p := range slices.Concat(e.byRules.Left, e.byRules.Removed, e.ignored) {
		add(p, e.decidedBy(p))
	}
	for _, p := range e.excludedDifferences() {
		add(p, e.decidedBy(p))
	}
	return out
}

// excludedDifferences returns the excluded paths that differ in the live object but are unchanged
// in the files since the last apply.
func (e evidence) excludedDifferences() []fieldpath.Path {
	named := func(p fieldpath.Path) bool { return fields.Lookup(e.desired, p).OK }
	if !slices.ContainsFunc(e.excluded, named) {
		return nil
	}
	var out []fieldpath.Path
	for _, f := range compare.Bodies(e.desired, nil, e.live, e.schema, e.custom, nil).Findings {
		if fields.Within(f.Path, e.excluded) && !relatedToAny(f, e.cmp.Findings) {
			out = append(out, f.Path)
		}
	}
	return out
}

// decidedBy describes the rule or other reason that exempts a path from the normal comparison, or
// returns "".
func (e evidence) decidedBy(p fieldpath.Path) string {
	within := func(list []fieldpath.Path) bool {
		return slices.ContainsFunc(list, func(q fieldpath.Path) bool { return len(q) <= len(p) && fields.Related(q, p) })
	}
	by, ruled := e.byRules.RuleAt(p)
	switch {
	case ruled && within(e.byRules.Removed):
		return "removed from the desired object by " + by.String()
	case ruled && within(e.byRules.Left):
		return "left to the cluster by " + by.String()
	case within([]fieldpath.Path{replicasPath()}) && within(e.left):
		return "left to the autoscaler"
	case within(e.left):
		return "left to the controllers that write it"
	case !within(e.excluded):
		return ""
	}
	if by, ok := rules.ExcludedBy(e.policy.Rules, e.schema, p, e.desired, e.applied, e.live); ok {
		return "only compared with the last apply, because of " + by.String()
	}
	return "only compared with the last apply, ignoring changes by controllers"
}

// ruledPaths judges the paths of the files that rules exclude from the comparison, so
// that they can be explained too.
func (e evidence) ruledPaths(explained []judged) []judged {
	var out []judged
	for _, p := range slices.Concat(e.left, e.byRules.Removed) {
		f := compare.Finding{Path: p, Desired: fields.Lookup(e.files, p), Applied: fields.Lookup(e.applied, p), Live: fields.Lookup(e.live, p)}
		if f.Desired.OK && !slices.ContainsFunc(explained, func(j judged) bool { return fields.Related(j.Path, p) }) {
			out = append(out, judged{Finding: f, verdict: e.verdictOfRuled(f)})
		}
	}
	return out
}

func (e evidence) verdictOfRuled(f compare.Finding) Verdict {
	if f.Live.OK && object.Equal(f.Desired.V, f.Live.V) {
		return VerdictSame
	}
	return VerdictLeft
}
