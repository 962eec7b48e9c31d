package controller

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// The Deployment that identifies a cluster with Deckhouse.
const (
	deckhouseNamespace  = "d8-system"
	deckhouseDeployment = "deckhouse"
)

// RefuseDeckhouse returns ErrDeckhouse if the cluster runs Deckhouse. Commands call it
// before they install anything. The controller checks again when it starts.
func RefuseDeckhouse(ctx context.Context, c *cluster.Client) error {
	gvk := appsv1.SchemeGroupVersion.WithKind("Deployment")
	m := cluster.Mapping{GVK: gvk, GVR: gvk.GroupVersion().WithResource("deployments"), Namespaced: true}
	_, err := c.Get(ctx, m, deckhouseNamespace, deckhouseDeployment)
	return checkNoDeckhouse(err)
}

// checkNoDeckhouse interprets the result of getting the Deployment.
func checkNoDeckhouse(err error) error {
	switch {
	case err == nil:
		return fmt.Errorf("found Deployment %s/%s: %w", deckhouseNamespace, deckhouseDeployment, ErrDeckhouse)
	case apierrors.IsNotFound(err):
		return nil
	}
	return fmt.Errorf("check whether the cluster runs Deckhouse: %w", err)
}
