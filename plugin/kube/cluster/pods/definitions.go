package pods

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxSingleDefinitions is the number of definitions from which one list is faster than single reads.
const maxSingleDefinitions = 2 * cluster.DefaultMaxRequests

// listLinkedDefinitions returns at least the CustomResourceDefinitions with a conversion webhook, their only link.
// It avoids the schemas of the others, which often have several megabytes.
func (r *Reader) listLinkedDefinitions(ctx context.Context) ([]*unstructured.Unstructured, error) {
	kind := kinds.CustomResourceDefinition
	options := cluster.ListOptions{MetadataOnly: true, KeepsOwnedFields: true}
	all, err := r.listServed(ctx, options, func() (cluster.Mapping, error) { return r.findMapping(ctx, kind) })
	if err != nil {
		return nil, err
	}
	candidates := slice.Reject(all, hasNoWebhook)
	if len(candidates) > maxSingleDefinitions {
		return r.ListKind(ctx, kind, "")
	}
	err = cluster.ForEach(candidates, func(i int, u *unstructured.Unstructured) error {
		body, err := r.Get(ctx, object.Ref{Group: kind.Group, Kind: kind.Kind, Name: u.GetName()})
		candidates[i] = &unstructured.Unstructured{Object: body}
		return err
	})
	if apierrors.IsForbidden(err) { // a role may only allow the list
		return r.ListKind(ctx, kind, "")
	}
	return slices.DeleteFunc(candidates, func(u *unstructured.Unstructured) bool { return u.Object == nil }), err
}

// hasNoWebhook reports whether the managers of a definition have written its versions, and no conversion webhook.
func hasNoWebhook(definition *unstructured.Unstructured) bool {
	isTracked := false
	for _, manager := range fields.MapsAt(fields.MapAt(definition.Object, "metadata"), "managedFields") {
		spec := fields.MapAt(manager, "fieldsV1", "f:spec")
		hasWebhook := object.Field(spec, "f:conversion", "f:webhook") != nil ||
			object.Field(spec, "f:conversion", "f:webhookClientConfig") != nil
		if hasWebhook {
			return false
		}
		isTracked = isTracked || spec["f:versions"] != nil
	}
	return isTracked
}
