package output

import (
	"regexp"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Bodies lists the objects in operations, so that mask.Scrub can remove their secrets from
// texts. Texts in patches of a Secret are returned as Secrets.
func Bodies(operations []Operation) []map[string]any {
	var bodies []map[string]any
	for _, o := range operations {
		switch {
		case o.Object != nil:
			bodies = append(bodies, o.Object)
		case mask.IsSecretKind(o.Kind):
			bodies = append(bodies, mask.AsSecret(listWrittenValues(o)))
		}
	}
	return bodies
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
