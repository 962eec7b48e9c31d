package install

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// Suspension is an installed application that the controller would uninstall.
type Suspension struct {
	// Application is NAMESPACE.INSTANCE, and Reason its unmet requirement.
	Application, Reason string
	// Claims has the names of the volume claims that would be deleted.
	Claims []string
}

// FindSuspensions returns the applications whose requirements are unmet after a change of the facts.
// change gets the modules of the cluster. Versions that it doesn't set are unknown, and suspend nothing.
func FindSuspensions(
	ctx context.Context, c *cluster.Client, change func(*controller.ClusterInfo),
) ([]Suspension, error) {
	apps, err := listTyped[api.Application](ctx, c, api.KindApplication)
	if err != nil {
		return nil, err
	}
	if len(apps) == 0 {
		return nil, nil
	}
	modules, err := listTyped[api.Module](ctx, c, api.KindModule)
	if err != nil {
		return nil, err
	}
	versions, err := listTyped[api.ApplicationPackageVersion](ctx, c, api.KindApplicationPackageVersion)
	if err != nil {
		return nil, err
	}
	clusterInfo := controller.ClusterInfo{Bootstrapped: true}.WithModules(modules)
	change(&clusterInfo)
	var out []Suspension
	for i := range apps {
		app := &apps[i]
		s := Suspension{
			Application: api.InstanceName(app.Namespace, app.Name),
			Reason:      findReason(app, versions, clusterInfo),
		}
		if s.Reason == "" {
			continue
		}
		s.Claims, err = findDeletedClaims(ctx, c, app.Namespace, s.Application)
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// findReason returns the requirement that would suspend an application, or "". During an upgrade the
// controller checks the new version.
func findReason(
	app *api.Application, versions []api.ApplicationPackageVersion, clusterInfo controller.ClusterInfo,
) string {
	installed := meta.FindStatusCondition(app.Status.Conditions, status.ExternalInstalled)
	if installed == nil || installed.Reason == status.ExternalRequirementsUnmet {
		return "" // it has no objects
	}
	names := []string{api.VersionName(app.Repository(), app.Spec.PackageName, app.Spec.PackageVersion)}
	current := app.Status.CurrentVersion
	if current != nil {
		names = append(names, api.VersionName(app.Repository(), app.Spec.PackageName, current.Version))
	}
	for _, name := range names {
		i := slices.IndexFunc(versions, func(v api.ApplicationPackageVersion) bool { return v.Name == name })
		if i >= 0 {
			return clusterInfo.Suspends(admission.ReadRequirements(&versions[i]))
		}
	}
	return ""
}

// findDeletedClaims returns the claims of a release that its uninstall deletes.
func findDeletedClaims(ctx context.Context, c *cluster.Client, namespace, releaseName string) ([]string, error) {
	m, err := c.Mapping(ctx, kinds.PersistentVolumeClaim, "v1")
	if err != nil {
		return nil, err
	}
	claims, err := c.List(ctx, m, cluster.ListOptions{Namespace: namespace})
	if err != nil {
		return nil, fmt.Errorf("list the PVCs of application %s: %w", releaseName, err)
	}
	var names []string
	for _, u := range claims {
		rules, parseErr := nelm.Read(object.Object{Body: u.Object})
		isOurs := u.GetAnnotations()[helm.ReleaseNameAnnotation] == releaseName
		if (isOurs && (parseErr != nil || rules.Protected() == "")) || isOwnedByStatefulSet(ctx, c, u, releaseName) {
			names = append(names, u.GetName())
		}
	}
	return names, nil
}

// isOwnedByStatefulSet reports whether a claim goes with a StatefulSet of the release. An owner that
// can't be read counts as one.
func isOwnedByStatefulSet(
	ctx context.Context, c *cluster.Client, claim *unstructured.Unstructured, releaseName string,
) bool {
	for _, owner := range claim.GetOwnerReferences() {
		if owner.Kind != kinds.StatefulSet.Kind {
			continue
		}
		set, err := get(ctx, c, schema.GroupKind{Group: "apps", Kind: owner.Kind}, claim.GetNamespace(), owner.Name)
		return err != nil || (set != nil && set.GetAnnotations()[helm.ReleaseNameAnnotation] == releaseName)
	}
	return false
}

// listTyped lists all objects of a kind of the packages API.
func listTyped[T any](ctx context.Context, c *cluster.Client, kind string) ([]T, error) {
	_, found, err := listKind(ctx, c, kind, cluster.ListOptions{})
	out := make([]T, len(found))
	for i, u := range found {
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &out[i]); err != nil {
			return nil, fmt.Errorf("read %s %s: %w", kind, u.GetName(), err)
		}
	}
	return out, err
}
