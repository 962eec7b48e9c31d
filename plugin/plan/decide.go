package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// evidence is the input for the decision about one existing object.
type evidence struct {
	cmp       compare.Result
	ownership compare.Ownership
	// result is the result of a forced dry-run, or nil. Neither result nor live has server-owned
	// metadata.
	result, live map[string]any
	schema       *cluster.Schema
	custom       bool
	// desired and applied are the compared bodies. files is the desired object before rules changed
	// it.
	desired, applied, files map[string]any
	// last is the last-applied object before rules changed it.
	last   map[string]any
	policy Policy
	// basis is the source of applied. left has the paths that are left to the cluster.
	basis Basis
	left  []fieldpath.Path
	// byRules has the paths that rebase rules matched, with their rules.
	byRules rules.Rebased
	// excluded paths are only compared between the files and the last apply. ignored has the fields
	// below them that keep their live value.
	excluded, ignored []fieldpath.Path
	// marks are the marks of other tools that the user's files set.
	marks []mark
	// takesOver is set if writing the object takes over fields of another tool. adopts is set if
	// the plan writes the object even if no value differs.
	takesOver, adopts bool
	// obstacles are removed together with the change.
	obstacles []obstacle
}

// decision is the operation and the differences of one object.
type decision struct {
	op            Op
	force         bool
	shown, hidden []Difference
	overridden    []compare.Author
}

// decide turns the differences of one existing object into one operation.
func decide(e evidence) decision {
	var out decision
	for _, j := range judgeAll(e) {
		if j.verdict == VerdictIneffective || (j.verdict == VerdictServer && !j.asked) {
			out.hidden = append(out.hidden, e.difference(j))
			continue
		}
		out.shown = append(out.shown, e.difference(j))
		out.force = out.force || j.verdict == VerdictDrift || (j.verdict == VerdictChange && e.ownership.AdoptedAt(j.Finding))
	}
	out.op = operation(&out, e.policy)
	if out.op != OpRefuse {
		out.force = out.force || ownedWithOtherSpelling(e)
	}
	return out
}

// ownedWithOtherSpelling reports whether another manager owns a value that the files spell
// differently. The files may omit a default, use another form of a quantity, or have a value that
// the server reverts. The dry-run shows no change, but the server compares literally and would
// report a conflict.
func ownedWithOtherSpelling(e evidence) bool {
	if e.result == nil {
		return false
	}
	for _, entry := range e.ownership.Entries {
		if e.ownership.Ours(entry.Author) {
			continue
		}
		found := false
		entry.Fields.Leaves().Iterate(func(p fieldpath.Path) {
			d, l := fields.Lookup(e.desired, p), fields.Lookup(e.live, p)
			found = found || d.OK && l.OK && !object.Equal(d.V, l.V)
		})
		if found {
			return true
		}
	}
	return false
}

// operation chooses the operation. One conflict refuses the whole object, unless conflicts are
// forced.
func operation(d *decision, p Policy) Op {
	if len(d.shown) == 0 {
		return OpNone
	}
	for _, diff := range d.shown {
		if diff.Verdict != VerdictConflict {
			continue
		}
		if !p.ForceConflicts {
			return OpRefuse
		}
		d.force = true
		d.overridden = append(d.overridden, diff.Authors...)
	}
	return OpUpdate
}

// judged is a finding with its verdict. asked is true for paths in the files or the last apply. If
// one of these paths changes, it is true for all findings.
type judged struct {
	compare.Finding
	verdict Verdict
	asked   bool
}

// judgeAll gives every finding a verdict. A dry-run overrides the local verdicts, and its
// additional changes get verdicts too.
func judgeAll(e evidence) []judged {
	var out []judged
	if e.result == nil {
		for _, f := range e.cmp.Findings {
			out = append(out, judged{Finding: f, verdict: judge(f, e.ownership), asked: true})
		}
		return out
	}
	server := compare.Exact(e.result, e.live, e.schema, e.custom).Findings
	changes := e.adopts
	for _, f := range e.cmp.Findings {
		v := confirm(judge(f, e.ownership), f, server)
		changes = changes || v != VerdictIneffective
		out = append(out, judged{Finding: f, verdict: v, asked: true})
	}
	for _, f := range server {
		if relatedToAny(f, e.cmp.Findings) {
			continue
		}
		v := judgeServerChange(f, e)
		changes = changes || v != VerdictServer
		out = append(out, judged{Finding: f, verdict: v, asked: v != VerdictServer})
	}
	for i := range out {
		// Show the server's own changes only together with a requested change.
		out[i].asked = out[i].asked || changes
	}
	return out
}

// confirm corrects a local verdict with the result of the dry-run.
func confirm(v Verdict, f compare.Finding, server []compare.Finding) Verdict {
	if v == VerdictRelease && wouldRemove(f, server) {
		return VerdictRemove // the server removes it despite its other owners
	}
	if f.Excluded || v == VerdictRelease || relatedToAny(f, server) {
		return v
	}
	if v == VerdictRemove {
		return VerdictRelease // the value stays: it is the server's default
	}
	return VerdictIneffective
}

// wouldRemove reports whether the server would remove the value of a finding completely.
func wouldRemove(f compare.Finding, server []compare.Finding) bool {
	return slices.ContainsFunc(server, func(g compare.Finding) bool {
		return g.Live.OK && !g.Desired.OK && len(g.Path) <= len(f.Path) && fields.Related(g.Path, f.Path)
	})
}

// judgeServerChange judges a change that only the dry-run found. Inside a desired atomic value,
// another user added the field. Other changes usually come from the server.
func judgeServerChange(f compare.Finding, e evidence) Verdict {
	if in := e.obstacleAt(f.Path); in != nil {
		return in.verdict
	}
	if f.Order {
		return reordering(f, e)
	}
	if f.Atomic == nil {
		return emptied(f, e)
	}
	f.WholeDesired, f.WholeApplied = fields.Lookup(e.desired, f.Atomic), fields.Lookup(e.applied, f.Atomic)
	if !f.WholeDesired.OK {
		return VerdictServer
	}
	return judge(f, e.ownership)
}

// emptied judges a value that the server removes because it is empty in the files.
func emptied(f compare.Finding, e evidence) Verdict {
	result := f.Desired
	f.Desired, f.Applied = fields.Lookup(e.desired, f.Path), fields.Lookup(e.applied, f.Path)
	if result.OK || !f.Desired.OK || !compare.HoldsNothing(f.Desired.V) || compare.HoldsNothing(f.Live.V) {
		return VerdictServer
	}
	return judge(f, e.ownership)
}

// reordering judges a list that the apply would reorder. If the files have the list, they define
// the order.
func reordering(f compare.Finding, e evidence) Verdict {
	d, a := fields.Lookup(e.desired, f.Path), fields.Lookup(e.applied, f.Path)
	switch {
	case !d.OK:
		return VerdictServer
	case a.OK && object.Equal(d.V, a.V):
		return VerdictDrift
	default:
		return VerdictChange
	}
}

// relatedToAny reports whether a finding overlaps one in the list. A finding about the order of
// elements doesn't overlap findings inside the elements.
func relatedToAny(f compare.Finding, list []compare.Finding) bool {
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
