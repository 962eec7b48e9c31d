package storage

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// maxLaterRevisions limits the failed revisions that ReadForUpgrade reads.
const maxLaterRevisions = 10

// ReadForUpgrade returns the revision that helm upgrade starts from, followed by the later ones. It returns none if
// Helm would install the release.
func ReadForUpgrade(ctx context.Context, c *cluster.Client, key helm.Key) ([]Release, error) {
	index, err := ReadIndex(ctx, c, key.Namespace, key.Name)
	headers := index[key]
	if len(headers) == 0 {
		return nil, err
	}
	last := len(headers) - 1
	if headers[last].IsUninstalled() {
		return nil, nil
	}
	start := last
	for i, h := range headers {
		if h.Status == helm.Deployed {
			start = i
		}
	}
	headers = slices.Concat(headers[start:start+1], headers[max(start+1, len(headers)-maxLaterRevisions):])
	all := make([]Release, len(headers))
	err = cluster.ForEach(headers, func(i int, h Header) (err error) {
		all[i], err = ReadRevision(ctx, c, h)
		return err
	})
	return all, err
}
