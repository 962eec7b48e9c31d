package mask

import (
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// changedSuffix follows a masked value that differs from its earlier version.
const changedSuffix = " (changed)"

// Change masks two versions of a body with mask. If a value has
// changed but its masked forms are equal, the later one is marked as changed.
func Change(before, after map[string]any, mask func(map[string]any) map[string]any) (b, a map[string]any) {
	b = mask(before)
	a, _ = markChanges(before, after, b, mask(after)).(map[string]any)
	return b, a
}

func markChanges(before, after, maskedBefore, maskedAfter any) any {
	if object.Equal(before, after) {
		return maskedAfter
	}
	switch masked := maskedAfter.(type) {
	case map[string]any:
		if masked == nil {
			return masked
		}
		out := make(map[string]any, len(masked))
		for key, item := range masked {
			out[key] = markChanges(object.Child(before, key), object.Child(after, key), object.Child(maskedBefore, key), item)
		}
		return out
	case []any:
		out := make([]any, len(masked))
		for i, item := range masked {
			step := strconv.Itoa(i)
			out[i] = markChanges(object.Child(before, step), object.Child(after, step), object.Child(maskedBefore, step), item)
		}
		return out
	case string:
		if maskedBefore == masked {
			return masked + changedSuffix
		}
	}
	return maskedAfter
}
