package live

import (
	"context"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

const (
	// maxExcludedObjects is how many objects explain an empty snapshot. They are chosen from the first
	// maxExaminedObjects objects of the first maxExaminedNamespaces namespaces.
	maxExcludedObjects    = 5
	maxExaminedObjects    = 200
	maxExaminedNamespaces = 10
)

// FindExcluded lists objects of the binding's kind that its selectors exclude, the nearest matches first.
// It reads only the namespaces that the binding watches. It returns nil if the binding isn't watched.
func (m *Monitor) FindExcluded(ctx context.Context, id, name string) *report.Excluded {
	b := m.find(id, name)
	if b == nil {
		return nil
	}
	namespaces := b.listNamespaces()
	excluded := &report.Excluded{Objects: []report.ExcludedObject{}, IsPartial: len(namespaces) > maxExaminedNamespaces}
	var mismatches []snapshot.Mismatch
	for _, namespace := range namespaces[:min(len(namespaces), maxExaminedNamespaces)] {
		page, err := m.Watches.Client.Collect(ctx, b.mapping, cluster.ListOptions{
			Namespace:     namespace,
			MetadataOnly:  len(b.config.Fields) == 0,
			Limit:         maxExaminedObjects,
			FirstPageOnly: true,
		})
		if err != nil {
			excluded.Error = err.Error()
			break
		}
		for _, item := range page.Items {
			mismatch := snapshot.FindMismatch(b.config, item.Object)
			if len(mismatch.Selectors) > 0 {
				mismatches = append(mismatches, mismatch)
			}
		}
	}
	slices.SortStableFunc(mismatches, func(x, y snapshot.Mismatch) int { return x.Distance - y.Distance })
	if len(mismatches) > maxExcludedObjects {
		mismatches = mismatches[:maxExcludedObjects]
		excluded.IsPartial = true
	}
	for _, mismatch := range mismatches {
		excluded.Objects = append(excluded.Objects, report.ExcludedObject{Object: mismatch.Ref.Brief(), Selectors: mismatch.Selectors})
	}
	return excluded
}

func (b *bound) listNamespaces() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Sorted(maps.Keys(b.trackers))
}
