package install

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Remaining lists objects that an installation leaves in the cluster and that aren't in its records.
// They are objects of the packages API.
type Remaining struct {
	// Applications lists NAMESPACE.INSTANCE, sorted.
	Applications []string
	// Others has the other objects by kind.
	Others map[string][]*unstructured.Unstructured
}

// otherKinds lists the kinds whose objects are deleted together with their definitions. They
// are useless without a controller and Applications.
func otherKinds() []string {
	return []string{
		api.KindPackageRepository, api.KindPackageRepositoryOperation, api.KindApplicationPackage, api.KindApplicationPackageVersion, api.KindModule,
	}
}

// FindRemaining finds the objects that are left. It skips kinds that the cluster doesn't serve.
func FindRemaining(ctx context.Context, c *cluster.Client) (Remaining, error) {
	left := Remaining{Others: map[string][]*unstructured.Unstructured{}}
	_, apps, err := listKind(ctx, c, api.KindApplication, cluster.ListOptions{MetadataOnly: true})
	if err != nil {
		return left, err
	}
	for _, app := range apps {
		left.Applications = append(left.Applications, api.InstanceName(app.GetNamespace(), app.GetName()))
	}
	slices.Sort(left.Applications)
	for _, kind := range otherKinds() {
		_, found, err := listKind(ctx, c, kind, cluster.ListOptions{MetadataOnly: true})
		if err != nil {
			return left, err
		}
		if len(found) > 0 {
			left.Others[kind] = found
		}
	}
	return left, nil
}

func listKind(
	ctx context.Context, c *cluster.Client, kind string, o cluster.ListOptions,
) (cluster.Mapping, []*unstructured.Unstructured, error) {
	m, err := c.Mapping(ctx, schema.GroupKind{Group: api.Group, Kind: kind}, api.Version)
	var none *cluster.ErrNoKind
	if errors.As(err, &none) {
		return m, nil, nil
	}
	if err != nil {
		return m, nil, fmt.Errorf("check whether the cluster serves %s: %w", kind, err)
	}
	found, err := c.List(ctx, m, o)
	if apierrors.IsNotFound(err) {
		return m, nil, nil // the definition was deleted in the meantime
	}
	if err != nil {
		return m, nil, fmt.Errorf("list all objects of kind %s: %w", kind, err)
	}
	return m, found, nil
}

// ourFinalizers lists the finalizers that only a running controller removes.
func ourFinalizers() []string { return []string{api.FinalizerRepository, api.FinalizerVersionUsed} }

// RemoveFinalizers removes the controller's finalizers from all objects except Applications. Otherwise the
// deletion of their definitions would never finish. Call it only after the controller has
// stopped.
func RemoveFinalizers(ctx context.Context, c *cluster.Client) error {
	for _, kind := range otherKinds() {
		m, found, err := listKind(ctx, c, kind, cluster.ListOptions{MetadataOnly: true})
		if err != nil {
			return err
		}
		for _, u := range found {
			if err := removeFinalizers(ctx, c, m, u); err != nil {
				return fmt.Errorf("remove the finalizers of %s %s: %w", kind, u.GetName(), err)
			}
		}
	}
	return nil
}

func removeFinalizers(ctx context.Context, c *cluster.Client, m cluster.Mapping, u *unstructured.Unstructured) error {
	kept := slice.Filter(u.GetFinalizers(), func(f string) bool { return !slices.Contains(ourFinalizers(), f) })
	if len(kept) == len(u.GetFinalizers()) {
		return nil
	}
	// resourceVersion prevents the patch from removing a finalizer that another client adds in
	// the meantime.
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{
		"finalizers":      kept,
		"resourceVersion": u.GetResourceVersion(),
	}})
	if err != nil {
		return err
	}
	_, err = c.Patch(ctx, m, u.GetNamespace(), u.GetName(), types.MergePatchType, patch, cluster.WriteOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// NamespaceOf returns the namespace of the controller's Deployment in a record.
func NamespaceOf(objects []object.Ref) string {
	for _, ref := range objects {
		if ref.Kind == kinds.Deployment.Kind && ref.Name == name {
			return ref.Namespace
		}
	}
	return controller.DefaultSystemNamespace
}

// stopEvery is the interval at which AwaitStop checks for Pods.
const stopEvery = 500 * time.Millisecond

// AwaitStop waits until all Pods of the controller have stopped, so that it can finish its
// current work.
func AwaitStop(ctx context.Context, c *cluster.Client, namespace string) error {
	var names []string
	err := wait.PollUntilContextTimeout(ctx, stopEvery, 2*terminationSeconds*time.Second, true, func(ctx context.Context) (bool, error) {
		found, err := pods.NewReader(c).List(ctx, namespace, "app.kubernetes.io/name="+name)
		names = nil
		for _, u := range found {
			names = append(names, u.GetName())
		}
		return len(names) == 0, err
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return fmt.Errorf("the controller still runs in namespace %s, as Pods %v", namespace, names)
	}
	return err
}

// ForgetLeader deletes the Lease of the controller. It would otherwise stay in a namespace that
// the installation didn't create.
func ForgetLeader(ctx context.Context, c *cluster.Client, namespace string) error {
	m := cluster.Mapping{
		GVK:        schema.GroupVersionKind{Group: "coordination.k8s.io", Version: "v1", Kind: "Lease"},
		GVR:        schema.GroupVersionResource{Group: "coordination.k8s.io", Version: "v1", Resource: "leases"},
		Namespaced: true,
	}
	err := c.Delete(ctx, m, namespace, controller.LeaseName, cluster.DeleteOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// ForgetReleases deletes the Secret with the key for release records. It would otherwise stay
// in a namespace that the installation didn't create. Call it only if there are no
// Applications.
func ForgetReleases(ctx context.Context, c *cluster.Client, namespace string) error {
	m := cluster.Mapping{
		GVK:        schema.GroupVersionKind{Version: "v1", Kind: "Secret"},
		GVR:        schema.GroupVersionResource{Version: "v1", Resource: "secrets"},
		Namespaced: true,
	}
	err := c.Delete(ctx, m, namespace, release.IndexName, cluster.DeleteOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
