package run

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/takeover"
)

// releaseKey identifies a release in a cluster.
type releaseKey struct{ name, namespace string }

func (p *Prepared) keyOf(r build.Release) releaseKey {
	current, _ := p.client.Namespace()
	return releaseKey{r.Name, cmp.Or(r.Namespace, current)}
}

// findHelmReleases finds the releases of the selected manifests that Helm has installed and
// still lists. It makes up to two requests for each namespace.
func (p *Prepared) findHelmReleases(ctx context.Context) {
	names := map[string][]string{}
	for _, r := range p.results {
		for _, release := range r.Releases {
			if key := p.keyOf(release); p.loaded.Selected[r.Manifest] {
				names[key.namespace] = append(names[key.namespace], key.name)
			}
		}
	}
	p.helmReleases = map[releaseKey]bool{}
	for namespace, list := range names {
		for name, revisions := range p.listHelmReleases(ctx, namespace, list) {
			p.helmReleases[releaseKey{name, namespace}] = isListed(revisions)
		}
	}
}

// isHelmRelease reports whether Helm has installed a release and still lists it.
func (p *Prepared) isHelmRelease(ctx context.Context, key releaseKey) bool {
	revisions, found := p.listHelmReleases(ctx, key.namespace, []string{key.name})[key.name]
	return found && isListed(revisions)
}

func isListed(revisions []*unstructured.Unstructured) bool {
	newest := takeover.NewestRevision(revisions)
	return newest == nil || !strings.HasPrefix(newest.GetLabels()["status"], "uninstall")
}

// listHelmReleases returns the Secrets in which Helm keeps the revisions of releases, without
// their data. The list is empty if the user can't read them.
func (p *Prepared) listHelmReleases(ctx context.Context, namespace string, names []string) map[string][]*unstructured.Unstructured {
	_, found, err := p.helmRevisions(ctx, namespace, names...)
	if err != nil {
		klog.V(2).InfoS("Helm's releases can't be read", "namespace", namespace, "error", err)
	}
	out := map[string][]*unstructured.Unstructured{}
	for _, u := range found {
		name := u.GetLabels()["name"]
		out[name] = append(out[name], u)
	}
	return out
}

// helmRevisions lists the Secrets of releases, or their ConfigMaps if there are no such Secrets.
func (p *Prepared) helmRevisions(ctx context.Context, namespace string, names ...string) (m cluster.Mapping, found []*unstructured.Unstructured, err error) {
	slices.Sort(names)
	options := cluster.ListOptions{Namespace: namespace, LabelSelector: "owner=helm,name in (" + strings.Join(slices.Compact(names), ",") + ")", MetadataOnly: true}
	var failures []error
	for _, kind := range []string{"Secret", "ConfigMap"} {
		if m, err = p.client.Mapping(ctx, schema.GroupKind{Kind: kind}, "v1"); err == nil {
			found, err = p.client.List(ctx, m, options)
		}
		if failures = append(failures, err); len(found) > 0 {
			return m, found, nil
		}
	}
	return m, nil, errors.Join(failures...)
}
