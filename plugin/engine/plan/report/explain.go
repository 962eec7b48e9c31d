package report

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Explanation gives the reason for the verdict of each path of an object.
type Explanation struct {
	Object
	// Basis is the source of the last-applied values. It is empty if the object doesn't exist or
	// wasn't compared.
	Basis plan.Basis           `json:"basis,omitempty"`
	Paths []plan.ExplainedPath `json:"paths"`
}

// Explain explains the selected objects with masked values. The plan must be made with the
// planner's options Refresh and Explain.
func Explain(p *plan.Plan, s Selection, masker mask.Masker) []Explanation {
	var out []Explanation
	b := newBuilder(p, masker)
	for _, o := range p.Objects {
		shown := b.object(o)
		if s.selects(shown) {
			out = append(out, explain(o, shown, b.maskerFor(o)))
		}
	}
	return out
}

func explain(o *plan.Object, shown Object, masker mask.Masker) Explanation {
	out := Explanation{Object: shown, Paths: []plan.ExplainedPath{}}
	e := o.Diff.Explanation
	if e == nil {
		return out
	}
	out.Basis = e.Basis
	var finder fields.Finder
	bodies := masker.All(o.Live, e.Files, e.Applied)
	for _, p := range e.Paths {
		p.Live = side{o.Live, bodies[0]}.findMasked(&finder, p.At)
		p.Desired = side{e.Files, bodies[1]}.findMasked(&finder, p.At)
		p.Applied = side{e.Applied, bodies[2]}.findMasked(&finder, p.At)
		p.HasApplied = p.Applied != nil || finder.Lookup(bodies[2], p.At).OK
		out.Paths = append(out.Paths, p)
	}
	return out
}

// Under narrows an explanation to a path and the paths below it.
func (e Explanation) Under(path string) Explanation {
	e.Paths = slice.Filter(e.Paths, func(p plan.ExplainedPath) bool { return p.Difference.Under(path) })
	if len(e.Paths) == 0 && e.Basis != "" {
		e.Notes = append(slices.Clip(e.Notes), "neither the files nor the last apply contain "+path+": the live value is neither compared nor changed")
	}
	return e
}
