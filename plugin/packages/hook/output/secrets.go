package output

import (
	"regexp"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Bodies lists the objects in operations, so that mask.Scrub can remove their secrets from
// texts. Texts in patches of a Secret are returned as Secrets.
func Bodies(operations []Operation) []map[string]any {
	var bodies []map[string]any
	for _, o := range operations {
		switch {
		case o.Object != nil:
			bodies = append(bodies, withoutName(o.Object))
		case mask.IsSecretKind(o.Kind):
			bodies = append(bodies, mask.AsSecret(listWrittenValues(o)))
		}
	}
	return bodies
}

// withoutName keeps a name from counting as public, since a hook may name an object after a secret.
func withoutName(body map[string]any) map[string]any {
	nameless := unstructured.Unstructured{Object: object.Copy(body)}
	nameless.SetName("")
	return nameless.Object
}

var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// listWrittenValues returns all values that a patch could write.
func listWrittenValues(o Operation) any {
	var all []any
	for _, step := range o.JSONPatch {
		all = append(all, step.Value)
	}
	if o.MergePatch != nil {
		all = append(all, o.MergePatch)
	}
	if o.JQ != nil {
		for _, text := range quoted.FindAllString(o.JQ.String(), -1) {
			if inner, err := strconv.Unquote(text); err == nil {
				all = append(all, inner)
			}
		}
	}
	return all
}
