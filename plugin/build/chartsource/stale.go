package chartsource

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"
)

// FindStaleDependencies returns a warning for each file:// dependency of a local chart whose copy in charts/
// differs from its directory. As in Helm, the copy is rendered. c is the chart of the source.
func (f Fetcher) FindStaleDependencies(ctx context.Context, s Source, c *chart.Chart) (warnings []string) {
	for _, d := range c.Metadata().Dependencies {
		if s.Path == "" || !isLocal(d) {
			continue
		}
		from := locateDirectory(d, s)
		original, err := f.Fetch(ctx, from)
		if err != nil { // the chart only needs the copy
			continue
		}
		copies := c.ListVendored(d.Name)
		equal := slices.IndexFunc(copies, func(copied *chart.Chart) bool {
			return copied.FindChangedFile(original) == ""
		})
		if equal >= 0 {
			warnings = append(warnings, f.FindStaleDependencies(ctx, from, copies[equal])...)
		} else if len(copies) > 0 {
			warnings = append(warnings, fmt.Sprintf(
				`chart %s is rendered from an old copy in charts/, whose %s differs from that in %s: delete the copy, or run "helm dependency update"`,
				d.Name, copies[0].FindChangedFile(original), from.Path))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(warnings)))
}
