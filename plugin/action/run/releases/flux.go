package releases

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// fluxOwner is a HelmRelease that has installed objects of a manifest.
type fluxOwner struct {
	helm.Controller
	manifest string
	// isTakenOver is false if the run only starts to track some of these objects.
	isTakenOver bool
}

// CheckFlux reports the HelmReleases that would undo a takeover. adopts is --adopt. A plan that takes no object from
// Flux causes no request.
func (s Set) CheckFlux(ctx context.Context, current *plan.Plan, takeovers []Takeover, adopts bool) plan.Findings {
	owners := listFluxOwners(current, takeovers, adopts)
	findings := cluster.Map(owners, func(owner fluxOwner) plan.Findings {
		isActive, err := s.isFluxActive(ctx, owner.Controller)
		return owner.describe(s.Commands, isActive, err)
	})
	return slices.Concat(findings...)
}

// listFluxOwners returns each HelmRelease once.
func listFluxOwners(current *plan.Plan, takeovers []Takeover, adopts bool) (owners []fluxOwner) {
	add := func(flux helm.Controller, manifest string, isTakenOver bool) {
		i := slices.IndexFunc(owners, func(known fluxOwner) bool { return known.Controller == flux })
		if i >= 0 {
			owners[i].isTakenOver = owners[i].isTakenOver || isTakenOver
		} else if flux.IsFlux {
			owners = append(owners, fluxOwner{Controller: flux, manifest: manifest, isTakenOver: isTakenOver})
		}
	}
	for _, t := range takeovers {
		add(t.stored.Controller, t.Manifest, true)
	}
	for _, o := range current.Objects {
		losesMark := adopts && o.Op.Writes() && !o.IsRemovedFromFiles() && !helm.FindFlux(o.Desired.Body).Exists
		if o.Ownership.Untracked || losesMark {
			add(helm.FindFlux(o.Live), o.Manifest, adopts)
		}
	}
	return owners
}

// isFluxActive is false for a HelmRelease that is suspended or missing. A cluster that doesn't serve the kind gives an
// error, since Flux may deploy from another cluster.
func (s Set) isFluxActive(ctx context.Context, flux helm.Controller) (bool, error) {
	mapping, err := s.Client.Mapping(ctx, kinds.HelmRelease, "")
	if err != nil {
		return false, err
	}
	if flux.Namespace == "" {
		return false, fmt.Errorf("the label %s is missing", helm.FluxNamespaceLabel)
	}
	live, err := s.Client.Get(ctx, mapping, flux.Namespace, flux.Name)
	if apierrors.IsNotFound(err) && !plan.IsUnserved(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return !kinds.IsSuspended(live.Object), nil
}

// describe returns one finding, or none.
func (o fluxOwner) describe(commands shell.Builder, isActive bool, readErr error) plan.Findings {
	if plan.IsUnserved(readErr) { // the flags of this run would select the wrong cluster
		commands = commands.WithoutCluster().WithContext("CONTEXT_OF_FLUX")
	}
	suspend := commands.Flux("suspend", "helmrelease", o.Name, "-n", cmp.Or(o.Namespace, "NAMESPACE"))
	switch {
	case o.isTakenOver && cluster.IsFailedRead(readErr) && o.Namespace != "":
		f := plan.NotChecked(failon.TypeActiveFlux, "manifest %s: not checked: whether %s would undo the takeover: %v",
			o.manifest, o.Controller, readErr).In(o.manifest)
		f.HasFailed = true
		return plan.Findings{f}
	case isActive && o.isTakenOver:
		return plan.Findings{plan.Warning(failon.TypeActiveFlux,
			"manifest %s: %s is active, and will undo the takeover. Before you apply, suspend Flux: %s",
			o.manifest, o.Controller, suspend).In(o.manifest)}
	case plan.IsUnserved(readErr):
		return plan.Findings{plan.Caution(plan.TypeHelmRelease,
			"manifest %s: %s owns its objects, and would install them again. This cluster has no HelmReleases, "+
				"so Flux may run in another one. Before you apply, suspend Flux there: %s",
			o.manifest, o.Controller, suspend).In(o.manifest)}
	case isActive, readErr != nil:
		return plan.Findings{plan.Caution(plan.TypeHelmRelease,
			"manifest %s: %s owns its objects, and would install them again. Before you apply, suspend Flux: %s",
			o.manifest, o.Controller, suspend).In(o.manifest)}
	}
	return nil
}
