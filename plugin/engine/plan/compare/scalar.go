package compare

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// scalarEqual compares two values like the server. Quantities are equal if they have the same
// value, but only if the schema defines the field as a Quantity. Other values must have the same
// type: "8080" differs from 8080.
func scalarEqual(s *openapi.Schema, a, b any) bool {
	if object.Equal(a, b) {
		return true
	}
	return s.IsQuantity() && object.EqualQuantity(a, b)
}

// HoldsNothing reports whether a value consists only of empty maps, empty lists and nulls. For
// built-in kinds this is often the same as a missing value.
func HoldsNothing(v any) bool {
	switch t := v.(type) {
	case nil:
		return true
	case map[string]any:
		for _, sub := range t {
			if !HoldsNothing(sub) {
				return false
			}
		}
		return true
	case []any:
		return len(t) == 0
	default:
		return false
	}
}

// isServerOwnedRoot reports whether a top-level field is ignored when two answers of the server are
// compared. The caller has already removed irrelevant metadata.
func isServerOwnedRoot(k string) bool { return k == "status" }
