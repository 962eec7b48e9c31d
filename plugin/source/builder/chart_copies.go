package builder

import (
	"cmp"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// keepLastCopies returns the objects of a release, each once. Helm writes one copy over the other, and users of a
// published chart can't remove one. namespace is that of objects without one.
func keepLastCopies(rendered []object.Object, namespace string) (kept []object.Object, warnings []object.Warning) {
	places := map[object.Ref]int{}
	for _, o := range rendered {
		ref := o.Ref()
		ref.Namespace = cmp.Or(ref.Namespace, namespace)
		i, isCopy := places[ref]
		if !isCopy {
			places[ref] = len(kept)
			kept = append(kept, o)
			continue
		}
		if !isEqualExcept(kept[i], o, "namespace") {
			warnings = append(warnings, describeCopy(kept[i], o))
		}
		kept[i] = o
	}
	return kept, warnings
}

func describeCopy(earlier, later object.Object) object.Warning {
	losesContent := !isEqualExcept(earlier, later, "namespace", "labels", "annotations")
	difference := "other labels or annotations"
	if losesContent {
		difference = "other content"
	}
	return object.Warning{
		Origin:       later.Origin,
		Ref:          new(later.Ref()),
		Text:         fmt.Sprintf("this copy replaces the one at %s, which has %s", earlier.Origin, difference),
		LosesContent: losesContent,
	}
}

// isEqualExcept ignores some keys of the metadata.
func isEqualExcept(a, b object.Object, keys ...string) bool {
	first := object.Copy(a.Body)
	second := object.Copy(b.Body)
	for _, key := range keys {
		delete(fields.MapAt(first, "metadata"), key)
		delete(fields.MapAt(second, "metadata"), key)
	}
	return object.Equal(first, second)
}
