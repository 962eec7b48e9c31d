package objects

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
)

// secrets returns the values that must be masked in texts about an application: its Secrets, and
// the settings that the package's schemas mark as secret. If the user may not read some of them, it
// returns the others with a forbidden error. After any other error, the secrets are unknown.
func (a *Applications) secrets(ctx context.Context, app *api.Application) (all []map[string]any, err error) {
	found, err := a.of(ctx, kinds.Secret, app.Namespace, api.LabelInstance+"="+app.Name)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	for _, u := range found {
		all = append(all, u.Object)
	}
	marked, settingsErr := a.secretSettings(ctx, app)
	return append(all, marked...), errors.Join(settingsErr, err) // callers check the type of the first error
}

// secretSettings returns the settings that the schemas mark as secret, both in the
// desired settings and in those of the last apply.
func (a *Applications) secretSettings(ctx context.Context, app *api.Application) ([]map[string]any, error) {
	if a.IsDev() {
		return []map[string]any{a.dev.secrets}, nil
	}
	m, err := a.Client.Mapping(ctx, schema.GroupKind{
		Group: api.Group,
		Kind:  api.KindApplicationPackageVersion,
	}, api.GroupVersion().Version)
	if err != nil {
		return nil, err
	}
	u, err := a.Client.Get(ctx, m, "", api.VersionName(app.Repository(), app.Spec.PackageName, app.TargetVersion()))
	if apierrors.IsNotFound(err) {
		return nil, nil // without a schema, it is unknown which settings are secret
	}
	if err != nil {
		return nil, err
	}
	version := &api.ApplicationPackageVersion{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, version); err != nil {
		return nil, fmt.Errorf("ApplicationPackageVersion %s: %w", u.GetName(), err)
	}
	schemas, err := admission.ReadSchemas(version)
	if err != nil {
		return nil, err
	}
	return hideSettings(app, func(settings map[string]any) any { return schemas.Secrets(settings) }), nil
}

// hideSettings returns a part of the desired and of the applied settings as Secrets.
func hideSettings(app *api.Application, pick func(map[string]any) any) (all []map[string]any) {
	for _, raw := range []*runtime.RawExtension{app.Spec.Settings, app.Status.LastAppliedConfiguration} {
		if raw == nil {
			continue
		}
		if settings, err := object.DecodeJSON(raw.Raw); err == nil { // invalid settings have no secret fields
			all = append(all, mask.AsSecret(pick(settings)))
		}
	}
	return all
}

func (a *Applications) of(
	ctx context.Context, kind schema.GroupKind, namespace, selector string,
) ([]*unstructured.Unstructured, error) {
	m, err := a.Client.Mapping(ctx, kind, "v1")
	if err != nil {
		return nil, err
	}
	return a.Client.List(ctx, m, cluster.ListOptions{Namespace: namespace, LabelSelector: selector})
}
