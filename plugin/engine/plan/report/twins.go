package report

import (
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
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

// Find returns the name of a deleted object that only differs from a new one in its name and the values of its labels, or "".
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
	// Annotations configure an Ingress, and a label can add a role to another one.
	metadata := asMap(body["metadata"])
	labels := maps.Clone(asMap(metadata["labels"]))
	delete(labels, state.PartOfLabel) // only a live object has it
	text := encodeValue([]any{o.APIVersion, o.Kind, o.Namespace, metadata["annotations"], fields.SortedKeys(labels), content})
	if len(content) == 0 || mask.HasPlaceholder(text) {
		return ""
	}
	return text
}
