package planner

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/patch"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// reviseVerdicts turns the verdicts of an apply into those of Helm. Only a changed value counts, and the server
// names the conflicts.
func (u *HelmUpgrade) reviseVerdicts(c *comparison, list []judgedFinding) []judgedFinding {
	if c.result == nil {
		for i, j := range list {
			list[i].verdict = u.guessVerdict(c, j)
		}
		return list
	}
	changed := compare.NewIndex(compare.Exact(c.result, c.live, c.schema, c.custom).Findings)
	for i, j := range list {
		list[i].asked = true
		switch {
		case !changed.Overlaps(j.Finding):
			list[i].verdict = plan.VerdictIneffective
		case j.verdict == plan.VerdictRelease:
			list[i].verdict = plan.VerdictRemove
		case j.verdict == plan.VerdictConflict: // Helm overwrites the value of another manager
			list[i].verdict = plan.VerdictDrift
		}
	}
	return markConflicts(c, list)
}

func (u *HelmUpgrade) explainConflict(managers string) string {
	return managers + " owns the field with another value, so the server refuses Helm's apply"
}

// markConflicts also adds the fields that the server only finds spelled differently.
func markConflicts(c *comparison, list []judgedFinding) []judgedFinding {
	refused := selectPaths(c.ownership.Theirs(), func(p fieldpath.Path) bool { return slices.Contains(c.conflicts, p.String()) })
	for p := range refused.All() {
		conflict := compare.Finding{Path: p.Copy(), Desired: c.finder.Lookup(c.desired, p), Live: c.finder.Lookup(c.live, p)}
		index := compare.NewIndex([]compare.Finding{conflict})
		isShown := false
		for i, j := range list {
			if !j.Order && j.verdict != plan.VerdictIneffective && index.Overlaps(j.Finding) {
				list[i].verdict = plan.VerdictConflict
				isShown = true
			}
		}
		if !isShown {
			list = append(list, judgedFinding{Finding: conflict, verdict: plan.VerdictConflict, asked: true})
		}
	}
	return list
}

// guessVerdict judges a field without the answer of a dry run.
func (u *HelmUpgrade) guessVerdict(c *comparison, j judgedFinding) plan.FieldVerdict {
	switch {
	case j.verdict == plan.VerdictDrift && isBlank(j.Desired.V) && len(c.ownership.Others(j.Finding)) == 0:
		return plan.VerdictIneffective
	case u.IsServerSide && j.verdict == plan.VerdictRelease:
		return plan.VerdictIneffective
	case u.IsServerSide && j.verdict == plan.VerdictDrift && len(c.ownership.Others(j.Finding)) > 0:
		return plan.VerdictConflict
	case u.IsServerSide:
		return j.verdict
	case j.verdict == plan.VerdictRelease:
		return plan.VerdictRemove
	case j.verdict == plan.VerdictConflict:
		return plan.VerdictDrift
	case j.verdict == plan.VerdictDrift && !patch.IsThreeWay(object.GVKOf(c.desired)):
		return plan.VerdictIneffective
	default:
		return j.verdict
	}
}

// isBlank reports whether a value is an empty text or list, which the server usually drops or replaces by a default.
func isBlank(value any) bool {
	list, isList := value.([]any)
	return value == "" || (isList && len(list) == 0)
}
