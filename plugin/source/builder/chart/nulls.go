package chart

import (
	"context"
	"maps"
	"slices"

	values "helm.sh/helm/v4/pkg/chart/common/util"
)

// Helm 4 drops the nulls in a chart's values.yaml. Helm 3 keeps them, so that they remove the default of a sub-chart,
// or appear in the output of toYaml. Helm 4 does the same for the nulls that a user gives.

// FindDecisiveNull returns the key of a null in the chart's values for which Helm 3 may render something else, or "".
// moreDefaults are searched too, and may be nil. It only renders the chart if there is a null.
func (s *Renderings) FindDecisiveNull(ctx context.Context, release Release, moreDefaults map[string]any) (string, error) {
	r := s.request
	r.SkipSchema = true
	prepared, err := s.chart.prepare(r)
	if err != nil {
		return "", err
	}
	defaults, err := values.MergeValues(prepared.chart, moreDefaults)
	if err != nil {
		return "", err
	}
	paths := listNulls(nil, defaults, r.Values)
	if len(paths) == 0 {
		return "", nil
	}
	original, err := s.Render(ctx, release, FirstSample)
	if err != nil { // the chart only accepts real random values, so any null may count
		return formatKey(paths[0]), ctx.Err()
	}
	// If the user repeats a null, Helm 3 drops it, and Helm 4 keeps it.
	paths = slices.DeleteFunc(paths, func(path []string) bool { return hasKey(r.Values, path) && !hasKey(original.Values, path) })
	p := s.newProber(release, original)
	if len(paths) == 0 || p.keepsOutput(ctx, paths, toggleNull) {
		return "", nil
	}
	for len(paths) > 1 {
		half := len(paths) / 2
		if p.keepsOutput(ctx, paths[:half], toggleNull) {
			paths = paths[half:]
		} else {
			paths = paths[:half]
		}
	}
	return formatKey(paths[0]), ctx.Err()
}

// listNulls returns the sorted paths of the nulls in defaults that the given values don't replace.
func listNulls(at []string, defaults, given map[string]any) (paths [][]string) {
	for _, key := range slices.Sorted(maps.Keys(defaults)) {
		path := append(slices.Clip(at), key)
		value, isGiven := given[key]
		givenMap, isGivenMap := value.(map[string]any)
		inner, isMap := defaults[key].(map[string]any)
		switch {
		case defaults[key] == nil && value == nil && len(at) > 0: // templates can't tell a null at the top from no value
			paths = append(paths, path)
		case isMap && (!isGiven || isGivenMap):
			paths = append(paths, listNulls(path, inner, givenMap)...)
		}
	}
	return paths
}

func hasKey(all map[string]any, path []string) bool {
	for _, key := range path[:len(path)-1] {
		all, _ = all[key].(map[string]any)
	}
	_, found := all[path[len(path)-1]]
	return found
}

// toggleNull gives the templates the value that they get from Helm 3.
func toggleNull(parent map[string]any, key string) {
	if _, isGiven := parent[key]; isGiven {
		delete(parent, key)
		return
	}
	parent[key] = nil
}
