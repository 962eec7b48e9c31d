package yamlio

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// findGlued returns the objects of a document that a later object overwrites. That happens if a template trims the
// line break before "---".
func findGlued(root *Node) (lost []object.Ref) {
	kinds := listValues(root, "kind")
	if len(kinds) < 2 {
		return nil
	}
	var all []object.Ref
	for i, metadata := range listValues(root, "metadata") {
		names := listValues(metadata, "name")
		if i < len(kinds) && len(names) > 0 {
			all = append(all, object.Ref{Kind: kinds[i].Value, Name: strings.TrimSuffix(names[0].Value, "---")})
		}
	}
	for _, ref := range all {
		if ref != all[len(all)-1] {
			lost = append(lost, ref)
		}
	}
	return lost
}

// listValues returns each value that a mapping has for a key.
func listValues(n *Node, key string) (all []*Node) {
	n = Resolve(n)
	for i := 0; n.Kind == MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			all = append(all, Resolve(n.Content[i+1]))
		}
	}
	return all
}

// describeGlued replaces the warnings about each repeated key.
func describeGlued(lost []object.Ref, survivor object.Object) (all []object.Warning) {
	for _, ref := range lost {
		text := fmt.Sprintf("%s %s is lost, because this object follows it in the same document. Put a line with only --- between them",
			ref.Kind, ref.Name)
		all = append(all, object.Warning{Origin: survivor.Origin, Ref: new(survivor.Ref()), Lost: &ref, Text: text})
	}
	return all
}
