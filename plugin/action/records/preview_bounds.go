package records

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
)

// FindPreviewBounds returns the namespaces that a preview must leave to environments such as production. The
// result is empty unless -e selects a preview. An environment that declares no namespace has those of its records.
func (k *Lookup) FindPreviewBounds(ctx context.Context) (planner.PreviewBounds, error) {
	own := k.Loaded.File.Environment
	if !k.Loaded.File.IsPreview(own.Name) {
		return planner.PreviewBounds{}, nil
	}
	bounds := planner.PreviewBounds{Own: own.Namespace, Hosts: map[string]string{}}
	environments, err := k.listNonPreviews()
	if err != nil {
		return bounds, err
	}
	headers, err := k.Reader.List(ctx)
	if err != nil && !apierrors.IsForbidden(err) {
		return bounds, err
	}
	for _, e := range environments {
		var recorded []string
		for _, h := range headers {
			if h.Qualifier == e.Name && k.Loaded.HasManifest(h.Manifest) {
				recorded = append(recorded, h.Namespaces...)
			}
		}
		isInOtherCluster := e.Context != "" && e.Context != k.Client.Context().Context && len(recorded) == 0
		// A preview may reuse the name of a namespace in another cluster, but only as its own declared namespace.
		isReusedName := isInOtherCluster && e.Namespace == own.Namespace
		if e.Namespace == "" {
			for _, namespace := range recorded {
				bounds.Hosts[namespace] = e.Name
			}
		} else if !isReusedName {
			bounds.Hosts[e.Namespace] = e.Name
		}
	}
	return bounds, nil
}
