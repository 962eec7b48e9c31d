package builder

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

// FindInSecrets returns what the password rule must know about the Secrets of the results, including those that are hooks.
func FindInSecrets(results []Result) *mask.Secrets {
	var bodies []map[string]any
	for _, r := range results {
		bodies = append(bodies, listBodies(r.Objects, r.Releases)...)
	}
	return mask.FindInManifest(bodies)
}

// NewFlagJudge returns the judge for the values that a manifest was built with.
func (r Result) NewFlagJudge(values override.Values) mask.FlagJudge {
	return mask.NewFlagJudge(values.Merged(), r.ListBodies(), r.Secrets)
}

// ListBodies returns the objects and the hooks.
func (r Result) ListBodies() []map[string]any { return listBodies(r.Objects, r.Releases) }

// findSecrets returns the value of Result.Secrets.
func (b Builder) findSecrets(built content) *mask.Secrets {
	bodies := listBodies(built.Objects, built.releases)
	flags := slices.Concat(mask.FindInFlags(b.Overrides.Values.Merged(), bodies), mask.FindInFlags(b.Overrides.Vars.ToValues(), bodies))
	names := []string{b.Namespace}
	for _, r := range built.releases {
		names = append(names, r.ListNames()...)
	}
	ofCharts := mask.NewChartSecrets(b.collected.chartSecrets, bodies)
	return built.secrets.With(b.secrets()).With(mask.NewSecrets(flags...)).With(ofCharts).WithNames(bodies, names...)
}

// noteChartSecrets takes values that a chart may have put anywhere in its objects.
func (b Builder) noteChartSecrets(values []string) {
	b.collected.mu.Lock()
	defer b.collected.mu.Unlock()
	b.collected.chartSecrets = append(b.collected.chartSecrets, values...)
}

// ListNames returns the names of the release, of its namespace and of its chart.
func (r Release) ListNames() []string {
	return []string{r.Name, r.Namespace, r.RunNamespace, r.Chart.Name}
}

// listBodies includes the hooks.
func listBodies(objects []object.Object, releases []Release) (bodies []map[string]any) {
	for _, o := range objects {
		bodies = append(bodies, o.Body)
	}
	for _, release := range releases {
		for _, hook := range release.Hooks {
			bodies = append(bodies, hook.Object.Body)
		}
	}
	return bodies
}
