package releases

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Set has the releases of the charts of one run.
type Set struct {
	Client *cluster.Client
	// Commands spells commands for the cluster of Client.
	Commands shell.Builder
	// Results are the built manifests, and Records their records.
	Results []builder.Result
	Records map[string]*state.Record
	// Selected has the manifests of the run.
	Selected map[string]bool
	// HasTazunaFile is false if flags name the chart.
	HasTazunaFile bool
	// Saved are the releases of a saved plan.
	Saved []saved.Release
	// Listed has the last revision of each release that Helm has installed and still lists.
	Listed map[helm.Key]int
	// StorageNamespaces has those of them that a controller stores in another namespace.
	StorageNamespaces storage.Namespaces
	// Upgrades get their next revision, even with the same chart and values.
	Upgrades Upgrades
	// Hasher is that of the records. Its key is empty if it is missing or can't be read.
	Hasher mask.Hasher
	// Remarks collects the messages for the plan.
	Remarks *plan.Findings
	// Hide masks the secret values of Helm's revisions in all later output.
	Hide func(...storage.Release)
}

func newKey(r builder.Release) helm.Key {
	return helm.Key{Name: r.Name, Namespace: cmp.Or(r.Namespace, r.RunNamespace)}
}

// findResult returns the built manifest with this name.
func (s Set) findResult(manifest string) (builder.Result, bool) {
	i := slices.IndexFunc(s.Results, func(r builder.Result) bool { return r.Manifest == manifest })
	if i < 0 {
		return builder.Result{}, false
	}
	return s.Results[i], true
}

// FindListed finds the releases of the selected manifests that Helm has installed and still lists.
// It sends up to two requests for each namespace.
func (s Set) FindListed(ctx context.Context) (map[helm.Key]int, error) {
	names := map[string][]string{}
	for _, r := range s.Results {
		for _, release := range r.Releases {
			key := s.StorageNamespaces.Locate(newKey(release))
			if s.Selected[r.Manifest] {
				names[key.Namespace] = append(names[key.Namespace], key.Name)
			}
		}
	}
	all := map[helm.Key]int{}
	for namespace, list := range names {
		listed, err := s.findListedIn(ctx, namespace, list...)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, listed)
	}
	for key := range s.StorageNamespaces {
		all[key] = all[s.StorageNamespaces.Locate(key)]
	}
	return all, nil
}

// findListedIn finds nothing if the user may not read Helm's releases.
func (s Set) findListedIn(ctx context.Context, namespace string, names ...string) (map[helm.Key]int, error) {
	listed, err := storage.FindListed(ctx, s.Client, namespace, names...)
	if cluster.IsFailedRead(err) {
		return nil, fmt.Errorf("find Helm's releases: %w", err)
	}
	return listed, nil
}

// Keys returns the releases of a built manifest.
func (s Set) Keys(result builder.Result) (keys []helm.Key) {
	for _, r := range result.Releases {
		keys = append(keys, newKey(r))
	}
	return keys
}
