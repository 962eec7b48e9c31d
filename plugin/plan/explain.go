package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// Basis is the source of the last-applied values of an object.
type Basis string

// Sources of the last-applied values, best first (docs/state.md).
const (
	BasisUnchanged  Basis = "the record: the files are as they were applied last"
	BasisRecord     Basis = "the record's copy of the last apply"
	BasisKapp       Basis = "the annotation " + kappOriginal
	BasisAnnotation Basis = "the annotation " + lastAppliedAnnotation
	BasisHelm       Basis = "the manifest of its Helm release"
	BasisFields     Basis = "managedFields alone: which fields are ours is known, what they were is not"
)

// Explanation gives the reason for the verdict of each path of an object.
type Explanation struct {
	ObjectReport
	// Basis is the source of the last-applied values. It is empty if the object doesn't exist or
	// wasn't compared.
	Basis Basis           `json:"basis,omitempty"`
	Paths []ExplainedPath `json:"paths"`
}

// ExplainedPath is one path in the files or the last apply.
type ExplainedPath struct {
	Difference
	// Applied is the last-applied value, if it is known.
	Applied    any  `json:"applied,omitempty"`
	HasApplied bool `json:"hasApplied"`
	// Owners are all managers of the path, including this tool.
	Owners []compare.Author `json:"owners,omitempty"`
}

// Explain explains one object of the plan, which was made with Planner.Refresh and
// Planner.KeepEvidence.
// Values are masked.
func (p *Plan) Explain(o *Object, masker mask.Masker) Explanation {
	how := p.reporting(masker)
	out := Explanation{ObjectReport: how.object(o), Paths: []ExplainedPath{}}
	if o.evidence == nil {
		return out
	}
	e := *o.evidence
	out.Basis = e.basis
	bodies := how.maskFor(o).All(o.Live, e.files, e.last)
	for _, j := range e.everything() {
		d := e.difference(j)
		l, w, a := fields.Lookup(bodies[0], d.at), fields.Lookup(bodies[1], d.at), fields.Lookup(bodies[2], d.at)
		d.Live, d.Desired = l.V, w.V
		out.Paths = append(out.Paths, ExplainedPath{
			Difference: d, Applied: a.V, HasApplied: a.OK,
			Owners: e.ownership.Filter(j.Finding, func(compare.Author) bool { return true }),
		})
	}
	return out
}

// everything judges all paths in the files or the last apply, including unchanged paths.
func (e evidence) everything() []judged {
	differing := judgeAll(e)
	var out []judged
	for _, f := range compare.All(e.desired, e.applied, e.live, e.schema, e.custom, e.excluded) {
		if !coveredByJudged(f, differing) {
			out = append(out, judged{Finding: f, verdict: VerdictSame})
		}
	}
	out = append(out, differing...)
	return append(out, e.ruledPaths(out)...)
}

func coveredByJudged(f compare.Finding, list []judged) bool {
	for _, j := range list {
		if len(j.Path) <= len(f.Path) && fields.Related(j.Path, f.Path) {
			return true
		}
	}
	return false
}

// difference converts a judged path to a Difference with the reason for its verdict.
func (e evidence) difference(j judged) Difference {
	d := difference(j.Finding, j.verdict, e.ownership)
	d.Because = because(j, e)
	return d
}

// because returns the reason for a verdict.
func because(j judged, e evidence) string {
	if by := e.decidedBy(j.Path); by != "" {
		return by
	}
	if in := e.obstacleAt(j.Path); in != nil && j.verdict == in.verdict {
		return in.because
	}
	switch j.verdict {
	case VerdictSame:
		return "the desired and the live value are equal"
	case VerdictDrift:
		return "the value was changed in the cluster since the last apply, and an apply restores it"
	case VerdictConflict:
		return fmt.Sprintf("the files have a new value, but %s set a different one, so the object is refused", managersOf(e.ownership.Others(j.Finding)))
	case VerdictRemove:
		return "the field was removed from the files, and no other manager owns it"
	case VerdictRelease:
		if others := e.ownership.Others(j.Finding); len(others) > 0 {
			return "the field was removed from the files, but " + managersOf(others) + " keeps it"
		}
		return "the field was removed from the files, but the server's default has the same value"
	case VerdictIneffective:
		return "the files differ from the live object, but the server's dry-run returns the live value, so an apply would change nothing"
	case VerdictServer:
		return "the field is in neither the files nor the last apply, but the server or a webhook would change it during an apply"
	case VerdictChange:
		return becauseChange(j, e)
	default:
		return ""
	}
}

func becauseChange(j judged, e evidence) string {
	switch {
	case !j.Live.OK:
		return "the field is in the files, but missing from the live object"
	case j.Applied.OK || e.applied != nil:
		return "the value in the files changed since the last apply"
	default:
		return "the last-applied value is unknown, and the live value differs"
	}
}

func managersOf(list []compare.Author) string {
	var names []string
	for _, a := range list {
		names = append(names, fmt.Sprintf("%s (%s)", a.Manager, a.Operation))
	}
	return strings.Join(names, ", ")
}

// Under reports whether a path lies at or below a prefix, as users write it:
// with or without the leading dot.
func (d Difference) Under(prefix string) bool {
	want := "." + strings.TrimPrefix(prefix, ".")
	return prefix == "" || d.Path == want || strings.HasPrefix(d.Path, want+".") || strings.HasPrefix(d.Path, want+"[")
}

// Under narrows an explanation to a path and the paths below it.
func (e Explanation) Under(path string) Explanation {
	e.Paths = slices.DeleteFunc(slices.Clone(e.Paths), func(p ExplainedPath) bool { return !p.Difference.Under(path) })
	if len(e.Paths) == 0 && e.Basis != "" {
		e.Notes = append(slices.Clip(e.Notes), "neither the files nor the last apply contain "+path+": the live value is neither compared nor changed")
	}
	return e
}

// Select lists the planned objects that match a selection.
func (p *Plan) Select(s Selection) []*Object {
	how := p.reporting(mask.Default())
	return slices.DeleteFunc(slices.Clone(p.Objects), func(o *Object) bool {
		return !s.selects(how.object(o))
	})
}
