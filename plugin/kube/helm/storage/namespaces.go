package storage

import (
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// Namespaces has the namespace that stores each release which isn't beside its objects. It may be nil.
type Namespaces map[helm.Key]string

// Locate returns the key under which a release is stored.
func (h Namespaces) Locate(release helm.Key) helm.Key {
	return helm.Key{Name: release.Name, Namespace: cmp.Or(h[release], release.Namespace)}
}

// FindNamespace searches for the namespace that stores a release, and returns "" if it finds none. If the user may not
// search all namespaces, it tries the likely one, which may be empty.
func FindNamespace(ctx context.Context, c *cluster.Client, release helm.Key, likely string) (string, error) {
	index, searchErr := ReadIndex(ctx, c, "", release.Name)
	if apierrors.IsForbidden(searchErr) && len(index) == 0 && likely != "" {
		index, searchErr = ReadIndex(ctx, c, likely, release.Name)
	}
	for _, key := range index.Keys() {
		last := index[key][len(index[key])-1]
		if last.IsUninstalled() || key == release {
			continue
		}
		stored, err := ReadRevision(ctx, c, last)
		if err != nil {
			searchErr = err
		}
		if stored.Namespace == release.Namespace {
			return key.Namespace, nil
		}
	}
	return "", searchErr
}
