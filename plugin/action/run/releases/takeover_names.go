package releases

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNamedReleases limits the releases in one message.
const maxNamedReleases = 3

// reportUnknownReleases names the releases of a manifest that --adopt can't take over from Helm. It warns if Helm has
// installed their chart under another name, since the run then installs a second copy.
func (s Set) reportUnknownReleases(ctx context.Context, manifest string) {
	built, _ := s.findResult(manifest)
	for _, r := range built.Releases {
		key := newKey(r)
		if s.Listed[key] > 0 || !s.Selected[manifest] {
			continue
		}
		text := fmt.Sprintf("manifest %s: found no Helm release %s in namespace %s", manifest, key.Name, key.Namespace)
		names, err := s.findReleasesOfChart(ctx, key.Namespace, r.Chart.Name)
		if len(names) > 0 {
			s.Remarks.Add(plan.Warning(failon.TypeInstallHook, "%s, but %s of the same chart. So apply installs a second copy. "+
				"To take a release over, use its name as that of the manifest, or as helm.release",
				text, wording.List(names, maxNamedReleases)).In(manifest))
			continue
		}
		s.Remarks.Add(plan.Note(plan.TypeHelmRelease, "%s. To take one over, check the release's name and namespace", text).In(manifest))
		if err != nil {
			unknown := plan.NotChecked(failon.TypeInstallHook,
				"manifest %s: not checked: whether Helm has installed the chart under another name: %v", manifest, err)
			unknown.HasFailed = errors.As(err, new(*cluster.Error)) && cluster.IsFailedRead(err)
			unknown.IsOptional = !unknown.HasFailed
			s.Remarks.Add(unknown.In(manifest))
		}
	}
}

// findReleasesOfChart names Helm's releases of a chart that no manifest names. It may return some besides an error.
func (s Set) findReleasesOfChart(ctx context.Context, namespace, chart string) (names []string, _ error) {
	if chart == "" { // the program helmfile doesn't tell it
		return nil, nil
	}
	index, listErr := storage.ReadIndex(ctx, s.Client, namespace)
	var newest []storage.Header
	for _, key := range index.Keys() {
		last := index[key][len(index[key])-1]
		if !last.IsUninstalled() && !s.isNamed(key) {
			newest = append(newest, last)
		}
	}
	found := make([]storage.Release, len(newest))
	readErrs := cluster.TryEach(newest, func(i int, h storage.Header) (err error) {
		found[i], err = storage.ReadRevision(ctx, s.Client, h)
		return err
	})
	for i, release := range found {
		if release.Chart.Name == chart {
			names = append(names, "release "+newest[i].Name)
		}
	}
	return names, errors.Join(append(readErrs, listErr)...)
}

// isNamed reports whether a manifest of the project has a release.
func (s Set) isNamed(key helm.Key) bool {
	return slices.ContainsFunc(s.Results, func(r builder.Result) bool { return slices.Contains(s.Keys(r), key) })
}
