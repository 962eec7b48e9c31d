package module

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Cluster has the methods of *cluster.Client that this package uses.
type Cluster interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	Apply(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.ApplyOptions) (*unstructured.Unstructured, error)
	Delete(ctx context.Context, m cluster.Mapping, namespace, name string, o cluster.DeleteOptions) error
}

// Modules manages the modules of a cluster.
type Modules struct{ Cluster Cluster }

// ErrDeckhouse means that Deckhouse manages the modules of the cluster.
var ErrDeckhouse = errors.New("Deckhouse itself runs in this cluster: use a ModuleConfig to enable its modules")

// Enable records that a module is enabled. version may be "".
func (m *Modules) Enable(ctx context.Context, name, version string) error {
	mapping, err := m.Check(ctx, name)
	if err != nil {
		return err
	}
	properties := map[string]any{"version": version} // an apply can't remove the last field of the mapping
	body := map[string]any{
		"apiVersion": api.GroupVersion().String(), "kind": api.KindModule, "metadata": map[string]any{"name": name},
		"properties": properties, "status": map[string]any{"phase": api.ModuleReady},
	}
	if _, err := m.Cluster.Apply(ctx, mapping, body, cluster.ApplyOptions{Force: true}); err != nil {
		return fmt.Errorf("enable module %s: %w", name, err)
	}
	return nil
}

// Disable deletes the record of a module. found is false if there was none.
func (m *Modules) Disable(ctx context.Context, name string) (found bool, err error) {
	mapping, err := m.Check(ctx, name)
	if err != nil {
		return false, err
	}
	err = m.Cluster.Delete(ctx, mapping, "", name, cluster.DeleteOptions{})
	if err != nil && !apierrors.IsNotFound(err) {
		return false, fmt.Errorf("disable module %s: %w", name, err)
	}
	return err == nil, nil
}

// Check checks the name of the module and that Deckhouse doesn't run. It returns the mapping
// of Module.
func (m *Modules) Check(ctx context.Context, name string) (cluster.Mapping, error) {
	reasons := validation.IsDNS1123Subdomain(name)
	if len(reasons) > 0 {
		return cluster.Mapping{}, fmt.Errorf("module name %q: %s", name, strings.Join(reasons, "; "))
	}
	deployments, err := m.Cluster.Mapping(ctx, kinds.Deployment, "v1")
	if err != nil {
		return cluster.Mapping{}, fmt.Errorf("module %s: %w", name, err)
	}
	_, err = m.Cluster.Get(ctx, deployments, "d8-system", "deckhouse")
	switch {
	case err == nil:
		return cluster.Mapping{}, fmt.Errorf("module %s: %w", name, ErrDeckhouse)
	case !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err):
		return cluster.Mapping{}, fmt.Errorf("module %s: check for Deckhouse: %w", name, err)
	}
	mapping, err := m.Cluster.Mapping(ctx, schema.GroupKind{Group: api.Group, Kind: api.KindModule}, api.Version)
	var none *cluster.ErrNoKind
	if errors.As(err, &none) {
		return mapping, fmt.Errorf("module %s: the cluster doesn't serve the kind Module; run packages controller to install it: %w",
			name, err)
	}
	if err != nil {
		return mapping, fmt.Errorf("module %s: %w", name, err)
	}
	return mapping, nil
}
