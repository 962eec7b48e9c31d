package releases

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	revisions "github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// ListRemoved returns the recorded objects that the files of a manifest lack, without those that outlive a release.
func ListRemoved(in planner.Input) sets.Set[object.Ref] {
	removed := sets.New[object.Ref]()
	for _, e := range in.Record.Entries {
		if !in.Versions.Keeps(e.Key.Ref()) {
			removed.Insert(e.Key.Ref())
		}
	}
	for _, o := range in.Objects {
		removed.Delete(o.Ref())
	}
	return removed.Delete(in.Kept...).Delete(in.Hooks...).Difference(in.ListOutliving())
}

// ListDeployed returns the objects that the files of the last good revision had. A run for some objects doesn't count,
// since it has left the others as they were. The result is empty unless all releases of that revision are current.
func ListDeployed(past *revisions.History, current []helm.Key) sets.Set[object.Ref] {
	for _, r := range slices.Backward(past.Revisions) {
		if r.Result != revisions.Done {
			continue
		}
		if !hasOnlyReleases(r, current) {
			break
		}
		return sets.New(past.ListRefs(r.Number)...).Delete(r.Leftover...)
	}
	return sets.New[object.Ref]()
}

// hasOnlyReleases reports whether a revision has applied charts, all with one of the releases. An imported revision
// doesn't tell which objects its files had.
func hasOnlyReleases(r revisions.Revision, releases []helm.Key) bool {
	isMissing := func(c revisions.Chart) bool {
		return !slices.Contains(releases, helm.Key{Name: c.Release, Namespace: cmp.Or(c.Namespace, r.Settings.DefaultNamespace)})
	}
	return r.Imported == "" && len(r.Charts) > 0 && !slices.ContainsFunc(r.Charts, isMissing)
}
