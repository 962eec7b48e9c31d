package builder

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// newLookup returns the function lookup of a release. It shows the release's own objects with Helm's marks of
// ownership. Some charts only render an object if it is missing or has these marks.
func (b Builder) newLookup(r release) chart.LookupFunc {
	key := helm.Key{Name: r.name, Namespace: b.releaseNamespace(r)}
	return func(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
		answer, err := b.Cluster.Lookup(ctx, apiVersion, kind, namespace, name)
		if err != nil {
			return answer, err
		}
		if len(answer) == 0 || b.History == nil {
			return answer, nil
		}
		answer = object.Copy(answer)
		found := []map[string]any{answer}
		if name == "" {
			found = fields.MapsAt(answer, "items")
		}
		for _, live := range found {
			if helm.FindRelease(live) == (helm.Key{}) && b.History.Owns(key, live) {
				key.AddMarks(live)
			}
		}
		return answer, nil
	}
}
