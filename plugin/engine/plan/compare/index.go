package compare

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Index finds the findings around a path without visiting the others.
type Index struct{ byPath, byAtomic fields.Tree[*Finding] }

// NewIndex returns an index of findings.
func NewIndex(findings []Finding) *Index {
	x := &Index{}
	for _, f := range findings {
		x.Add(f)
	}
	return x
}

// Add adds a finding.
func (x *Index) Add(f Finding) {
	x.byPath.Add(f.Path, &f)
	if f.Atomic != nil {
		x.byAtomic.Add(f.Atomic, &f)
	}
}

// Covers reports whether a finding is at or above the path.
func (x *Index) Covers(p fieldpath.Path) bool {
	return x.byPath.AnyAbove(p, func(*Finding) bool { return true })
}

// Removes reports whether a finding at or above the path has a live value and no desired one.
func (x *Index) Removes(p fieldpath.Path) bool {
	return x.byPath.AnyAbove(p, func(g *Finding) bool { return g.Live.OK && !g.Desired.OK })
}

// Touches reports whether a finding is at, above or below the path.
func (x *Index) Touches(p fieldpath.Path) bool {
	return x.byPath.AnyRelated(p, func(*Finding) bool { return true })
}

// Overlaps is like Touches, but also matches findings in the same atomic parent. A finding about the
// order of elements doesn't overlap findings inside the elements.
func (x *Index) Overlaps(f Finding) bool {
	counts := func(g *Finding) bool {
		return !((f.Order && len(g.Path) > len(f.Path)) || (g.Order && len(f.Path) > len(g.Path)))
	}
	return x.byPath.AnyRelated(f.Path, counts) || (f.Atomic != nil && x.byAtomic.AnyRelated(f.Atomic, counts))
}
