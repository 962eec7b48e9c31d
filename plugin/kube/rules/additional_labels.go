package rules

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// WithAdditionalLabels returns the objects with the labels of additionalLabels. These labels count
// like those in the files: they are compared, recorded, and removed when the configuration no
// longer has them. They are only set in the object's own metadata. kapp also sets them in Pod
// templates, which restarts Pods.
func WithAdditionalLabels(c *Config, objects []object.Object) []object.Object {
	if c == nil || len(c.AdditionalLabels) == 0 {
		return objects
	}
	out := make([]object.Object, len(objects))
	for i, o := range objects {
		out[i] = o
		out[i].Body = withAdditionalLabels(c, o.Body)
	}
	return out
}

func withAdditionalLabels(c *Config, body map[string]any) map[string]any {
	for _, key := range slices.Sorted(maps.Keys(c.AdditionalLabels)) {
		body = fields.SetLabel(body, key, c.AdditionalLabels[key])
	}
	return body
}

// labels reads additionalLabels.
func (r *reader) labels(n *yamlio.Node, at string) map[string]string {
	labels := map[string]string{}
	pairs, _ := r.Pairs(n, at)
	for _, p := range pairs {
		if problems := content.IsLabelKey(p.Key.Value); len(problems) > 0 {
			r.Found(p.Key, at, "%q is not a valid label key: %s", p.Key.Value, strings.Join(problems, "; "))
		}
		value := r.Text(p.Value, yamlio.Join(at, p.Key.Value))
		if problems := content.IsLabelValue(value); len(problems) > 0 {
			r.Found(p.Value, yamlio.Join(at, p.Key.Value), "invalid label value: %s", strings.Join(problems, "; "))
		}
		labels[p.Key.Value] = value
	}
	return labels
}
