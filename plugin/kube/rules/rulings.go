package rules

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Rulings has the paths that rules have applied to, with these rules, in the order of application.
type Rulings struct {
	paths []fieldpath.Path
	rules []Place
	// positions has the index of each path.
	positions fields.Tree[int]
}

func (r *Rulings) add(p fieldpath.Path, by Place) {
	r.positions.Add(p, len(r.paths))
	r.paths = append(r.paths, p)
	r.rules = append(r.rules, by)
}

// FirstAbove returns the first rule that applied to a path or to a parent of it.
func (r *Rulings) FirstAbove(p fieldpath.Path) (by Place, ok bool) {
	first := len(r.rules)
	r.positions.AnyAbove(p, func(i int) bool { first = min(first, i); return false })
	if first == len(r.rules) {
		return Place{}, false
	}
	return r.rules[first], true
}

// RuleAt returns the rule that decided about a path. This is the last one that applied to the path, a
// parent or a child of it.
func (r *Rulings) RuleAt(p fieldpath.Path) (by Place, ok bool) {
	last := -1
	r.positions.AnyRelated(p, func(i int) bool { last = max(last, i); return false })
	if last < 0 {
		return Place{}, false
	}
	return r.rules[last], true
}

// outermost returns the paths without duplicates, and without those that have a parent among them.
func (r *Rulings) outermost() (out []fieldpath.Path) {
	for i, p := range r.paths {
		if !r.positions.AnyAbove(p, func(j int) bool { return j < i || len(r.paths[j]) < len(p) }) {
			out = append(out, p)
		}
	}
	return out
}

func outermost(paths []fieldpath.Path) []fieldpath.Path {
	var all Rulings
	for _, p := range paths {
		all.add(p, Place{})
	}
	return all.outermost()
}
