package added

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// whyProtected returns why a field is never removed, or "". The planner asks the server about other
// immutable fields.
func (w *walker) whyProtected(n node, author compare.Author) string {
	list := nameFromEnd(n.path, 1)
	switch {
	case author.Subresource == "scale" || hasField(n, isReplicaCount):
		return "replica count"
	case list == "finalizers" || nameFromEnd(n.path, 0) == "finalizers":
		return "finalizer"
	case list == "ownerReferences":
		return "owner reference"
	case (list == "annotations" || list == "labels") && prune.IsKeepMark(nameFromEnd(n.path, 0)):
		return "protects from deletion"
	case hasField(n, func(name string) bool { return name == "caBundle" }):
		return "CA bundle"
	case object.IsSecret(w.live) && list == "data":
		return "key of a Secret"
	case w.ref.Group == "" && w.live["immutable"] == true && *n.path[0].FieldName != "metadata":
		return "immutable"
	}
	return ""
}

func isReplicaCount(name string) bool {
	return name == "replicas" ||
		name == "replicaCount" ||
		strings.HasSuffix(name, "Replicas") ||
		strings.HasSuffix(name, "ReplicaCount")
}

// hasField reports whether the name of the field, or of a field inside it, matches. The keys of
// labels, annotations and data are no field names.
func hasField(n node, matches func(string) bool) bool {
	parent := nameFromEnd(n.path, 1)
	if parent == "labels" || parent == "annotations" || parent == "data" {
		return false
	}
	return matches(nameFromEnd(n.path, 0)) || containsField(n.live.V, matches)
}

func containsField(value any, matches func(string) bool) bool {
	children, _ := value.([]any)
	if m, ok := value.(map[string]any); ok {
		if slices.ContainsFunc(slices.Collect(maps.Keys(m)), matches) {
			return true
		}
		children = slices.Collect(maps.Values(m))
	}
	return slices.ContainsFunc(children, func(child any) bool { return containsField(child, matches) })
}
