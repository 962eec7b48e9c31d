package fields

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
)

// Tree stores values by path. Finding the values above or below a path doesn't depend on the number
// of other paths. The zero value is an empty tree.
type Tree[T any] struct {
	values   []T
	children map[string]*Tree[T]
}

// Add stores a value at a path.
func (t *Tree[T]) Add(p fieldpath.Path, value T) {
	for _, e := range p {
		name := e.String()
		if t.children == nil {
			t.children = map[string]*Tree[T]{}
		}
		if t.children[name] == nil {
			t.children[name] = &Tree[T]{}
		}
		t = t.children[name]
	}
	t.values = append(t.values, value)
}

// AnyAbove reports whether a value at or above a path matches.
func (t *Tree[T]) AnyAbove(p fieldpath.Path, matches func(T) bool) bool {
	if t == nil {
		return false
	}
	return slices.ContainsFunc(t.values, matches) || (len(p) > 0 && t.children[p[0].String()].AnyAbove(p[1:], matches))
}

// AnyRelated reports whether a value at, above or below a path matches.
func (t *Tree[T]) AnyRelated(p fieldpath.Path, matches func(T) bool) bool {
	switch {
	case t == nil:
		return false
	case slices.ContainsFunc(t.values, matches):
		return true
	case len(p) > 0:
		return t.children[p[0].String()].AnyRelated(p[1:], matches)
	}
	for _, child := range t.children {
		if child.AnyRelated(nil, matches) {
			return true
		}
	}
	return false
}
