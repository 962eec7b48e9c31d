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

// Map returns the result of a function for each item, or nil without items.
func Map[E, R any](items []E, convert func(E) R) (results []R) {
	for _, item := range items {
		results = append(results, convert(item))
	}
	return results
}
