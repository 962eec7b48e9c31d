package releases

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Upgrades selects the releases that a run upgrades although their charts and values are unchanged.
type Upgrades struct {
	// All selects the releases of all selected manifests.
	All      bool
	Releases []ID
}

// ID identifies a release in a run.
type ID struct{ Manifest, Name, Namespace string }

func (s Set) mustUpgrade(manifest string, r builder.Release) bool {
	if s.Upgrades.All {
		return s.Selected[manifest]
	}
	return slices.Contains(s.Upgrades.Releases, ID{manifest, r.Name, r.Namespace})
}

// FindUnrenderedUpgrades returns the releases that a plan upgrades, but whose templates saw the last revision.
func (s Set) FindUnrenderedUpgrades(current *plan.Plan) (found []ID) {
	for _, r := range s.toDeploy(current) {
		if r.ReadsMode && s.isRepeated(r) {
			found = append(found, ID{r.manifest, r.Name, r.Namespace})
		}
	}
	return found
}

// FindUpgradesWithImages returns the releases whose first upgrade has one of the named images.
func (s Set) FindUpgradesWithImages(names []string) (found []ID) {
	for _, r := range s.listApplied() {
		if sets.New(r.UpgradeImages...).HasAny(names...) {
			found = append(found, ID{r.manifest, r.Name, r.Namespace})
		}
	}
	return found
}

// isRepeated reports whether an installed release is rendered as for its last apply.
func (s Set) isRepeated(r Hooked) bool {
	last, isRecorded := findRendering(s.Records[r.manifest], r.Release)
	return isRecorded && r.before == helm.PreUpgrade && last.Revision == r.Revision
}

// NoteKeptRevisions names the workloads of unchanged releases whose Pods an upgrade of Helm would replace.
func (s Set) NoteKeptRevisions(ctx context.Context, current *plan.Plan) (findings plan.Findings) {
	const maxNamedWorkloads = 3
	upgraded := s.FindUnrenderedUpgrades(current)
	for _, r := range s.listApplied() {
		isUnchanged := s.isRepeated(r) && !slices.Contains(upgraded, ID{r.manifest, r.Name, r.Namespace})
		if !isUnchanged || r.FindRevisionUsers == nil {
			continue
		}
		workloads, err := r.FindRevisionUsers(ctx)
		if err != nil { // its text may quote secrets, and the real rendering has succeeded
			findings.Add(plan.Detail(plan.TypeComparison,
				"release %s: the chart fails with sample values, so its use of .Release.Revision is unknown", r.Name).In(r.manifest))
		}
		if len(workloads) > 0 {
			findings.Add(plan.Note(plan.TypeComparison,
				"release %s is unchanged and stays at revision %d. The Pods of %s depend on .Release.Revision: use apply --always-write to replace them",
				r.Name, r.Revision, wording.List(workloads, maxNamedWorkloads)).In(r.manifest))
		}
	}
	return findings
}
