package report

import (
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Twins has the names of the deleted objects of a report, by their content.
type Twins map[string]string

// Twins indexes the deleted objects, so that a mere new name doesn't look like new content.
func (r *Plan) Twins() Twins {
	out := Twins{}
	for _, o := range r.Objects {
		if o.Op == plan.OpDelete {
			out[o.identifyContent(o.Before)] = o.Name
		}
	}
	delete(out, "")
	return out
}

// Find returns the name of a deleted object that only differs from a new one in its metadata, or "".
func (t Twins) Find(o Object) string {
	if len(t) == 0 || o.Op != plan.OpCreate {
		return ""
	}
	return t[o.identifyContent(o.After)]
}

// identifyContent returns "" for an object without content, or with masked values.
func (o Object) identifyContent(body map[string]any) string {
	content := maps.Clone(body)
	for _, key := range []string{"apiVersion", "kind", "metadata"} {
		delete(content, key)
	}
	text := encodeValue([]any{o.APIVersion, o.Kind, o.Namespace, content})
	if len(content) == 0 || mask.HasPlaceholder(text) {
		return ""
	}
	return text
}
