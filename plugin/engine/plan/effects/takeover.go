package effects

import "context"

// findTakeovers reports the objects of others whose values a chart changes.
func findTakeovers(_ context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if c.OverwritesForeign {
			out = append(out, warn(c.Ref, "isn't part of the release, which changes it and later deletes it: rename it in the chart, or use --adopt"))
		}
	}
	return out
}
