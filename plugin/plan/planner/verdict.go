package planner

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// judged is a finding with its verdict. asked is true for paths in the files or the last apply. If
// one of these paths changes, it is true for all findings.
type judged struct {
	compare.Finding
	verdict plan.Verdict
	asked   bool
}

// judgeAll gives every finding a verdict. A dry-run overrides the local verdicts, and its
// additional changes get verdicts too.
func judgeAll(c *comparison) []judged {
	var out []judged
	if c.result == nil {
		for _, f := range c.local.Findings {
			out = append(out, judged{Finding: f, verdict: judge(f, c.ownership), asked: true})
		}
		return out
	}
	server := compare.Exact(c.result, c.live, c.schema, c.custom).Findings
	changes := c.adopts
	for _, f := range c.local.Findings {
		v := confirm(judge(f, c.ownership), f, server)
		changes = changes || v != plan.VerdictIneffective
		out = append(out, judged{Finding: f, verdict: v, asked: true})
	}
	for _, f := range server {
		if overlapsAny(f, c.local.Findings) {
			continue
		}
		v := judgeServerChange(f, c)
		changes = changes || v != plan.VerdictServer
		out = append(out, judged{Finding: f, verdict: v, asked: v != plan.VerdictServer})
	}
	for i := range out {
		// Show the server's own changes only together with a requested change.
		out[i].asked = out[i].asked || changes
	}
	return out
}

// judge implements the table in docs/concepts.md for one path whose desired, last-applied and live
// values differ.
func judge(f compare.Finding, o compare.Ownership) plan.Verdict {
	d, a := f.Desired, f.Applied
	if f.Atomic != nil {
		d, a = f.WholeDesired, f.WholeApplied
	}
	switch {
	case f.Excluded:
		return plan.VerdictChange
	case !f.Desired.OK && f.Atomic == nil:
		return judgeRemoval(f, o)
	case d.OK && a.OK && object.Equal(d.V, a.V):
		return plan.VerdictDrift
	case len(o.Others(f)) > 0:
		return plan.VerdictConflict
	default:
		return plan.VerdictChange
	}
}

// judgeRemoval judges a field that was removed from the files. The field stays if another manager owns
// it.
func judgeRemoval(f compare.Finding, o compare.Ownership) plan.Verdict {
	if len(o.Others(f)) > 0 {
		return plan.VerdictRelease
	}
	return plan.VerdictRemove
}

// confirm corrects a local verdict with the result of the dry-run.
func confirm(v plan.Verdict, f compare.Finding, server []compare.Finding) plan.Verdict {
	if v == plan.VerdictRelease && wouldRemove(f, server) {
		return plan.VerdictRemove // the server removes it despite its other owners
	}
	if f.Excluded || v == plan.VerdictRelease || overlapsAny(f, server) {
		return v
	}
	if v == plan.VerdictRemove {
		return plan.VerdictRelease // the value stays: it is the server's default
	}
	return plan.VerdictIneffective
}

// wouldRemove reports whether the server would remove the value of a finding completely.
func wouldRemove(f compare.Finding, server []compare.Finding) bool {
	return slices.ContainsFunc(server, func(g compare.Finding) bool {
		return g.Live.OK && !g.Desired.OK && len(g.Path) <= len(f.Path) && fields.Related(g.Path, f.Path)
	})
}

// judgeServerChange judges a change that only the dry-run found. Inside a desired atomic value,
// another user added the field. Other changes usually come from the server.
func judgeServerChange(f compare.Finding, c *comparison) plan.Verdict {
	if in := c.obstacleAt(f.Path); in != nil {
		return in.verdict
	}
	if f.Order {
		return judgeOrder(f, c)
	}
	if f.Atomic == nil {
		return judgeEmptied(f, c)
	}
	f.WholeDesired, f.WholeApplied = fields.Lookup(c.desired, f.Atomic), fields.Lookup(c.applied, f.Atomic)
	if !f.WholeDesired.OK {
		return plan.VerdictServer
	}
	return judge(f, c.ownership)
}

// judgeEmptied judges a value that the server removes because it is empty in the files.
func judgeEmptied(f compare.Finding, c *comparison) plan.Verdict {
	result := f.Desired
	f.Desired, f.Applied = fields.Lookup(c.desired, f.Path), fields.Lookup(c.applied, f.Path)
	if result.OK || !f.Desired.OK || !compare.HoldsNothing(f.Desired.V) || compare.HoldsNothing(f.Live.V) {
		return plan.VerdictServer
	}
	return judge(f, c.ownership)
}

// judgeOrder judges a list that the apply would reorder. If the files have the list, they define
// the order.
func judgeOrder(f compare.Finding, c *comparison) plan.Verdict {
	d, a := fields.Lookup(c.desired, f.Path), fields.Lookup(c.applied, f.Path)
	switch {
	case !d.OK:
		return plan.VerdictServer
	case a.OK && object.Equal(d.V, a.V):
		return plan.VerdictDrift
	default:
		return plan.VerdictChange
	}
}

// overlapsAny reports whether a finding overlaps one in the list. A finding about the order of
// elements doesn't overlap findings inside the elements.
func overlapsAny(f compare.Finding, list []compare.Finding) bool {
	for _, g := range list {
		if f.Order && len(g.Path) > len(f.Path) || g.Order && len(f.Path) > len(g.Path) {
			continue
		}
		if fields.Related(f.Path, g.Path) || (f.Atomic != nil && g.Atomic != nil && fields.Related(f.Atomic, g.Atomic)) {
			return true
		}
	}
	return false
}

// newDifference converts a finding and its verdict to a Difference.
func newDifference(f compare.Finding, v plan.Verdict, o compare.Ownership) plan.Difference {
	d := plan.Difference{
		Path: f.Path.String(), Verdict: v, At: f.Path,
		Live: f.Live.V, HasLive: f.Live.OK, Desired: f.Desired.V, HasDesired: f.Desired.OK,
	}
	switch v {
	case plan.VerdictDrift:
		d.Authors = o.Strangers(f)
		d.AuthorUnknown = len(d.Authors) == 0
	case plan.VerdictConflict, plan.VerdictRelease:
		d.Authors = o.Others(f)
	case plan.VerdictChange:
		if !f.Applied.OK && f.Live.OK && !f.Excluded {
			// Without a last-applied value, a change looks the same as drift. Report the owners of
			// the live value.
			d.Authors = o.Strangers(f)
		}
	}
	return d
}
