package objects

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// ListUnmet returns the requirements that a cluster doesn't meet. Only a controller knows the version
// of the platform, so that requirement is unchecked.
func ListUnmet(ctx context.Context, client *cluster.Client, r bundle.Requirements) ([]bundle.Unmet, error) {
	version, err := client.ServerVersion(ctx)
	if err != nil {
		return nil, err
	}
	facts := bundle.ClusterInfo{Kubernetes: version.GitVersion}
	if len(r.Mandatory)+len(r.Conditional)+len(r.AnyOf)+len(r.NoneOf) > 0 {
		if facts.Modules, err = listEnabledModules(ctx, client); err != nil {
			return nil, err
		}
	}
	return r.Unmet(facts), nil
}

// listEnabledModules maps modules to their versions.
func listEnabledModules(ctx context.Context, client *cluster.Client) (map[string]string, error) {
	versions := map[string]string{}
	mapping, err := client.Mapping(ctx, schema.GroupKind{Group: api.Group, Kind: api.KindModule}, api.GroupVersion().Version)
	if _, isUnserved := errors.AsType[*cluster.ErrNoKind](err); isUnserved {
		return versions, nil
	}
	if err != nil {
		return nil, err
	}
	found, err := client.List(ctx, mapping, cluster.ListOptions{})
	if err != nil {
		return nil, err
	}
	for _, live := range found {
		var module api.Module
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &module); err != nil {
			return nil, fmt.Errorf("read the Module %s: %w", live.GetName(), err)
		}
		if module.Enabled() {
			versions[module.Name] = module.Properties.Version
		}
	}
	return versions, nil
}
