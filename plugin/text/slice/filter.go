package slice

import "slices"

// Filter returns a new slice with the items that match. The result is only nil if items is nil, so an
// empty list stays [] in JSON.
func Filter[S ~[]E, E any](items S, matches func(E) bool) S {
	return Reject(items, func(item E) bool { return !matches(item) })
}

// Reject is Filter for the items that don't match.
func Reject[S ~[]E, E any](items S, matches func(E) bool) S {
	return slices.DeleteFunc(slices.Clone(items), matches)
}
