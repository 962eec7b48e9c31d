package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// FieldManager is the field manager that writes the CustomResourceDefinitions.
const FieldManager = "tazuna-packages"

// ErrDeckhouse means that the cluster runs Deckhouse, whose own controller manages
// application packages.
var ErrDeckhouse = errors.New("this cluster runs Deckhouse, which already manages application packages. " +
	"Two controllers would overwrite each other's changes")

// refuseDeckhouse returns ErrDeckhouse if the cluster runs Deckhouse.
func refuseDeckhouse(ctx context.Context, c client.Client) error {
	deployment := &unstructured.Unstructured{}
	deployment.SetAPIVersion("apps/v1")
	deployment.SetKind("Deployment")
	return checkNoDeckhouse(c.Get(ctx, types.NamespacedName{
		Namespace: deckhouseNamespace,
		Name:      deckhouseDeployment,
	}, deployment))
}

// establishTimeout limits how long the server may take to serve the
// CustomResourceDefinitions.
const establishTimeout = time.Minute

// waitForDefinitions waits until the server serves the CustomResourceDefinitions. If write is set,
// it applies them first.
func waitForDefinitions(ctx context.Context, c client.Client, write bool) error {
	crds, err := api.CRDs()
	if err != nil {
		return err
	}
	for _, crd := range crds {
		if !write {
			break
		}
		//nolint:staticcheck // Apply wants generated types, which definitions have none of here
		err := c.Patch(ctx, crd.DeepCopy(), client.Apply, client.FieldOwner(FieldManager), client.ForceOwnership)
		if err != nil {
			return fmt.Errorf("apply CustomResourceDefinition %s: %w", crd.GetName(), err)
		}
	}
	for _, crd := range crds {
		err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, establishTimeout, true, func(ctx context.Context) (bool, error) {
			return readEstablished(ctx, c, crd.GetName())
		})
		if err != nil {
			return fmt.Errorf("wait for CustomResourceDefinition %s to be served: %w", crd.GetName(), err)
		}
	}
	return nil
}

// waitForDiscovery waits until discovery lists all kinds. That happens a moment after the
// definitions are established. A REST mapper may not ask a second time.
func waitForDiscovery(ctx context.Context, of discovery.ServerResourcesInterface) error {
	crds, err := api.CRDs()
	if err != nil {
		return err
	}
	missing := ""
	err = wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, establishTimeout, true, func(context.Context) (bool, error) {
		list, err := of.ServerResourcesForGroupVersion(api.GroupVersion().String())
		if err != nil && !apierrors.IsNotFound(err) {
			return false, err
		}
		missing = findUndiscovered(crds, list)
		return missing == "", nil
	})
	if err != nil {
		return fmt.Errorf("wait for the server to list %s, version %s: %w", missing, api.GroupVersion(), err)
	}
	return nil
}

// findUndiscovered returns the first definition whose kind is missing in a discovery list.
func findUndiscovered(crds []*unstructured.Unstructured, list *metav1.APIResourceList) string {
	for _, crd := range crds {
		kind := kinds.ReadDefinition(crd.Object).Kind
		hasKind := func(r metav1.APIResource) bool { return r.Kind == kind }
		if list == nil || !slices.ContainsFunc(list.APIResources, hasKind) {
			return crd.GetName()
		}
	}
	return ""
}

func readEstablished(ctx context.Context, c client.Client, name string) (bool, error) {
	crd := &unstructured.Unstructured{}
	crd.SetAPIVersion("apiextensions.k8s.io/v1")
	crd.SetKind("CustomResourceDefinition")
	if err := c.Get(ctx, types.NamespacedName{Name: name}, crd); err != nil {
		return false, err
	}
	return isEstablished(crd.Object), nil
}

// isDefinitionDeleted reports whether Applications are deleted together with their CRD. No user has then chosen to
// delete their data.
func isDefinitionDeleted(ctx context.Context, c client.Reader) (bool, error) {
	crd := &metav1.PartialObjectMetadata{}
	crd.SetGroupVersionKind(kinds.CustomResourceDefinition.WithVersion("v1"))
	err := c.Get(ctx, types.NamespacedName{Name: "applications." + api.Group}, crd)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("check whether the CRD of Applications is deleted: %w", err)
	}
	return err != nil || crd.DeletionTimestamp != nil, nil
}

// isEstablished reports whether the server serves a definition. The conditions of a new
// definition are null.
func isEstablished(crd map[string]any) bool {
	status, _ := crd["status"].(map[string]any)
	conditions, _ := status["conditions"].([]any)
	for _, condition := range conditions {
		of, isMap := condition.(map[string]any)
		if isMap && of["type"] == "Established" && of["status"] == "True" {
			return true
		}
	}
	return false
}

// ensureNamespace creates the namespace for the controller's own objects.
func ensureNamespace(ctx context.Context, c client.Client, name string) error {
	err := c.Get(ctx, types.NamespacedName{Name: name}, &corev1.Namespace{})
	if apierrors.IsNotFound(err) {
		err = c.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
	}
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("get or create the controller's namespace %s: %w", name, err)
	}
	return nil
}
