package state

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// create creates an object in the namespace of the records. If the default one is missing, create
// adds it first and returns createdNamespace.
func (n RecordNamespace) create(
	ctx context.Context, client Client, m cluster.Mapping, body map[string]any,
) (u *unstructured.Unstructured, createdNamespace bool, err error) {
	u, err = client.Create(ctx, m, body, cluster.WriteOptions{Manager: fieldManager})
	if !apierrors.IsNotFound(err) || n != "" {
		return u, false, err
	}
	if err := n.createNamespace(ctx, client); err != nil {
		return nil, false, err
	}
	u, err = client.Create(ctx, m, body, cluster.WriteOptions{Manager: fieldManager})
	return u, err == nil, err
}

// createNamespace creates the namespace, unless another run is faster.
func (n RecordNamespace) createNamespace(ctx context.Context, client Client) error {
	body := map[string]any{
		"apiVersion": "v1",
		"kind":       "Namespace",
		"metadata":   map[string]any{"name": Namespace},
	}
	_, err := client.Create(ctx, namespaces(), body, cluster.WriteOptions{Manager: fieldManager})
	if err == nil || apierrors.IsAlreadyExists(err) {
		return nil
	}
	return fmt.Errorf("records are kept in namespace %q, which does not exist and could not be created. "+
		"Let an administrator create it once: %w", Namespace, n.explain(err))
}
