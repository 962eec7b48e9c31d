package plan

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// judge implements the table in docs/concepts.md for one path whose desired, last-applied and live
// values differ.
func judge(f compare.Finding, o compare.Ownership) Verdict {
	d, a := f.Desired, f.Applied
	if f.Atomic != nil {
		d, a = f.WholeDesired, f.WholeApplied
	}
	switch {
	case f.Excluded:
		return VerdictChange
	case !f.Desired.OK && f.Atomic == nil:
		return removal(f, o)
	case d.OK && a.OK && object.Equal(d.V, a.V):
		return VerdictDrift
	case len(o.Others(f)) > 0:
		return VerdictConflict
	default:
		return VerdictChange
	}
}

// removal judges a field that was removed from the files. The field stays if another manager owns
// it.
func removal(f compare.Finding, o compare.Ownership) Verdict {
	if len(o.Others(f)) > 0 {
		return VerdictRelease
	}
	return VerdictRemove
}

// difference converts a finding and its verdict to a Difference.
func difference(f compare.Finding, v Verdict, o compare.Ownership) Difference {
	d := Difference{
		Path: f.Path.String(), Verdict: v, at: f.Path,
		Live: f.Live.V, HasLive: f.Live.OK, Desired: f.Desired.V, HasDesired: f.Desired.OK,
	}
	switch v {
	case VerdictDrift:
		d.Authors = o.Strangers(f)
		d.AuthorUnknown = len(d.Authors) == 0
	case VerdictConflict, VerdictRelease:
		d.Authors = o.Others(f)
	case VerdictChange:
		if !f.Applied.OK && f.Live.OK && !f.Excluded {
			// Without a last-applied value, a change looks the same as drift. Report the owners of
			// the live value.
			d.Authors = o.Strangers(f)
		}
	}
	return d
}
