package planner

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

// explain judges all paths in the files or the last apply, including unchanged paths.
func explain(c *comparison) *plan.Explanation {
	out := &plan.Explanation{Basis: c.basis, Files: c.files, Applied: c.last}
	differing := judgeAll(c)
	index := indexJudged(differing)
	var all []judgedFinding
	for _, f := range compare.All(c.desired, c.applied, c.live, c.schema, c.custom, c.excluded) {
		if !index.Covers(f.Path) {
			all = append(all, judgedFinding{Finding: f, verdict: plan.VerdictSame})
		}
	}
	all = append(all, differing...)
	for _, j := range append(all, c.judgeRuledPaths(indexJudged(all))...) {
		d := c.newDifference(j)
		d.Live = nil
		d.Desired = nil
		out.Paths = append(out.Paths, plan.ExplainedPath{
			Difference: d,
			Owners:     c.ownership.Filter(j.Finding, func(compare.Author) bool { return true }),
		})
	}
	return out
}

func indexJudged(list []judgedFinding) *compare.Index {
	index := compare.NewIndex(nil)
	for _, j := range list {
		index.Add(j.Finding)
	}
	return index
}

// newDifference converts a judged path to a Difference with the reason for its verdict.
func (c *comparison) newDifference(j judgedFinding) plan.Difference {
	d := newDifference(j.Finding, j.verdict, c.ownership)
	d.Because = because(j, c)
	return d
}

func (ownProcedure) explainConflict(managers string) string {
	return "the files have a new value, but " + managers + " set a different one, so the object is refused"
}

// because returns the reason for a verdict.
func because(j judgedFinding, c *comparison) string {
	by := c.decidedBy(j.Path)
	if by != "" {
		return by
	}
	in := c.obstacleAt(j.Path)
	if in != nil && j.verdict == in.verdict {
		return in.because
	}
	switch j.verdict {
	case plan.VerdictSame:
		return "the desired and the live value are equal"
	case plan.VerdictDrift:
		return "the value was changed in the cluster since the last apply, and an apply restores it"
	case plan.VerdictConflict:
		return c.procedure.explainConflict(listManagers(c.ownership.Others(j.Finding)))
	case plan.VerdictRemove:
		return "the field was removed from the files, and no other manager owns it"
	case plan.VerdictRelease:
		others := c.ownership.Others(j.Finding)
		if len(others) > 0 {
			return "the field was removed from the files, but " + listManagers(others) + " keeps it"
		}
		return "the field was removed from the files, but the server's default has the same value"
	case plan.VerdictIneffective:
		return "the files differ from the live object, but the server's dry-run returns the live value, so an apply would change nothing"
	case plan.VerdictServer:
		return "the field is in neither the files nor the last apply, but the server or a webhook would change it during an apply"
	case plan.VerdictChange:
		return explainChange(j, c)
	default:
		return ""
	}
}

func explainChange(j judgedFinding, c *comparison) string {
	switch {
	case !j.Live.OK:
		return "the field is in the files, but missing from the live object"
	case j.Applied.OK || c.applied != nil:
		return "the value in the files changed since the last apply"
	default:
		return "the last-applied value is unknown, and the live value differs"
	}
}

func listManagers(list []compare.Author) string {
	var names []string
	for _, a := range list {
		names = append(names, fmt.Sprintf("%s (%s)", a.Manager, a.Operation))
	}
	return strings.Join(names, ", ")
}
