package state

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

// Manifests returns the sorted names of all manifests with a record in the cluster.
func (s *Store) Manifests(ctx context.Context) ([]string, error) {
	found, err := s.Projects(ctx)
	return slices.Sorted(maps.Keys(found)), err
}

// Projects returns all manifests with a record in the cluster and their projects. The project is
// empty if the tazuna.yaml has no name.
func (s *Store) Projects(ctx context.Context) (map[string]string, error) {
	list, err := s.Client.List(ctx, configMaps(), cluster.ListOptions{Namespace: Namespace, MetadataOnly: true})
	if err != nil {
		return nil, fmt.Errorf("listing records: %w", err)
	}
	found := map[string]string{}
	for _, u := range list {
		base, shard, ok := splitShardName(u.GetName())
		manifest, isRecord := strings.CutPrefix(base, statePrefix)
		if !ok || !isRecord {
			continue
		}
		if full := u.GetAnnotations()[AnnotationManifest]; full != "" {
			manifest = full
		}
		// A ConfigMap that only has the same name prefix isn't a record.
		if ValidateManifest(manifest) != nil {
			continue
		}
		if _, known := found[manifest]; shard == 0 || !known {
			found[manifest] = u.GetLabels()[ProjectLabel]
		}
	}
	return found, nil
}
