package planner

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// judgedFinding is a finding with its verdict. asked is true for paths in the files or the last apply. If
// one of these paths changes, it is true for all findings.
type judgedFinding struct {
	compare.Finding
	verdict plan.FieldVerdict
	asked   bool
	// overrules is set for a change of a field that another manager owns, see overruleOwners.
	overrules bool
}

// judgeAll gives every finding a verdict.
func judgeAll(c *comparison) []judgedFinding {
	return c.procedure.reviseVerdicts(c, judgeValues(c))
}

func (ownProcedure) reviseVerdicts(c *comparison, list []judgedFinding) []judgedFinding {
	overruleOwners(c, list)
	excuseOwnWrites(c, list)
	return list
}

// judgeValues judges the findings by their values and owners. A dry-run overrides the local
// verdicts, and its additional changes get verdicts too.
func judgeValues(c *comparison) []judgedFinding {
	var out []judgedFinding
	if c.result == nil {
		for _, f := range c.local.Findings {
			out = append(out, judgedFinding{Finding: f, verdict: judge(f, c.ownership), asked: true})
		}
		return out
	}
	server := compare.Exact(c.result, c.live, c.schema, c.custom).Findings
	inServer := compare.NewIndex(server)
	inLocal := compare.NewIndex(c.local.Findings)
	changes := c.adopts
	for _, f := range c.local.Findings {
		v := confirm(judge(f, c.ownership), f, inServer)
		changes = changes || v != plan.VerdictIneffective
		out = append(out, judgedFinding{Finding: f, verdict: v, asked: true})
	}
	for _, f := range server {
		if inLocal.Overlaps(f) {
			continue
		}
		v := judgeServerChange(f, c)
		changes = changes || v != plan.VerdictServer
		out = append(out, judgedFinding{Finding: f, verdict: v, asked: v != plan.VerdictServer})
	}
	for i := range out {
		// Show the server's own changes only together with a requested change.
		out[i].asked = out[i].asked || changes
	}
	return out
}

// judge implements the table in docs/reference/diff.md for one path whose desired, last-applied and live
// values differ.
func judge(f compare.Finding, o compare.Ownership) plan.FieldVerdict {
	switch {
	case f.Excluded:
		return plan.VerdictChange
	case !f.Desired.OK && f.Atomic == nil:
		return judgeRemoval(f, o)
	case f.AtomicUnchanged, f.Atomic == nil && f.Applied.OK && object.Equal(f.Desired.V, f.Applied.V):
		return plan.VerdictDrift
	case len(o.Others(f)) > 0:
		return plan.VerdictConflict
	default:
		return plan.VerdictChange
	}
}

// judgeRemoval judges a field that was removed from the files. The field stays if another manager owns
// it.
func judgeRemoval(f compare.Finding, o compare.Ownership) plan.FieldVerdict {
	if len(o.Others(f)) > 0 {
		return plan.VerdictRelease
	}
	return plan.VerdictRemove
}

// confirm corrects a local verdict with the result of the dry-run.
func confirm(v plan.FieldVerdict, f compare.Finding, server *compare.Index) plan.FieldVerdict {
	if v == plan.VerdictRelease && server.Removes(f.Path) {
		return plan.VerdictRemove // the server removes it despite its other owners
	}
	if f.Excluded || v == plan.VerdictRelease || server.Overlaps(f) {
		return v
	}
	if v == plan.VerdictRemove {
		return plan.VerdictRelease // the value stays: it is the server's default
	}
	return plan.VerdictIneffective
}

// judgeServerChange judges a change that only the dry-run found. Inside a desired atomic value,
// another user added the field. Other changes usually come from the server.
func judgeServerChange(f compare.Finding, c *comparison) plan.FieldVerdict {
	in := c.obstacleAt(f.Path)
	if in != nil {
		return in.verdict
	}
	if f.Order {
		return judgeOrder(f, c)
	}
	if f.Atomic == nil {
		return judgeEmptied(f, c)
	}
	if !c.finder.Lookup(c.desired, f.Atomic).OK {
		return plan.VerdictServer
	}
	f.AtomicUnchanged = c.isUnchangedInFiles(f.Atomic)
	return judge(f, c.ownership)
}

// isUnchangedInFiles reports whether the files and the last apply have the same value at a path. It
// remembers the answer, because all findings in an atomic list ask for the same path.
func (c *comparison) isUnchangedInFiles(p fieldpath.Path) bool {
	same, known := c.unchangedInFiles[p.String()]
	if !known {
		d := c.finder.Lookup(c.desired, p)
		a := c.finder.Lookup(c.applied, p)
		same = d.OK && a.OK && object.Equal(d.V, a.V)
		if c.unchangedInFiles == nil {
			c.unchangedInFiles = map[string]bool{}
		}
		c.unchangedInFiles[p.String()] = same
	}
	return same
}

// judgeEmptied judges a value that the server removes because it is empty in the files.
func judgeEmptied(f compare.Finding, c *comparison) plan.FieldVerdict {
	result := f.Desired
	f.Desired = c.finder.Lookup(c.desired, f.Path)
	f.Applied = c.finder.Lookup(c.applied, f.Path)
	if result.OK || !f.Desired.OK || !compare.HoldsNothing(f.Desired.V) || compare.HoldsNothing(f.Live.V) {
		return plan.VerdictServer
	}
	return judge(f, c.ownership)
}

// judgeOrder judges a list that the apply would reorder. If the files have the list, they define
// the order.
func judgeOrder(f compare.Finding, c *comparison) plan.FieldVerdict {
	switch {
	case !c.finder.Lookup(c.desired, f.Path).OK:
		return plan.VerdictServer
	case c.isUnchangedInFiles(f.Path):
		return plan.VerdictDrift
	default:
		return plan.VerdictChange
	}
}

// newDifference converts a finding and its verdict to a Difference.
func newDifference(f compare.Finding, v plan.FieldVerdict, o compare.Ownership) plan.Difference {
	d := plan.Difference{
		Path:       f.Path.String(),
		Verdict:    v,
		At:         f.Path,
		Live:       f.Live.V,
		HasLive:    f.Live.OK,
		Desired:    f.Desired.V,
		HasDesired: f.Desired.OK,
	}
	switch v {
	case plan.VerdictDrift:
		d.Authors = o.AllButUs(f)
		d.AuthorUnknown = len(d.Authors) == 0
	case plan.VerdictConflict, plan.VerdictRelease:
		d.Authors = o.Others(f)
	case plan.VerdictChange:
		if !f.Applied.OK && f.Live.OK && !f.Excluded {
			// Without a last-applied value, a change looks the same as drift. Report the owners of
			// the live value.
			d.Authors = o.AllButUs(f)
		}
	}
	return d
}
