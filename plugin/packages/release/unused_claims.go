package release

import (
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// findUnusedClaims warns about each bound claim that an upgrade leaves without a user. The application then lacks
// its data, although nothing is deleted.
func (u *upgrade) findUnusedClaims(ctx context.Context, stages []*stage) (findings plan.Findings, _ error) {
	names, prefixes := u.listDroppedClaims(stages)
	if len(names)+len(prefixes) == 0 {
		return nil, nil
	}
	claims, err := u.listClaims(ctx, u.id)
	if err != nil {
		return nil, err
	}
	ignored := sets.New[string]()
	if u.last() != nil {
		ignored.Insert(u.last().rendering.KeptClaims...) // an earlier upgrade has left them
	}
	for _, p := range u.arranged.parts {
		for _, use := range kinds.ListClaimUses(p.object.Ref(), p.object.Body) {
			ignored.Insert(use.Name)
		}
	}
	for _, claim := range claims {
		name := claim.GetName()
		isDropped := names.Has(name) || prefixes.Has(kinds.TrimOrdinal(name))
		if isDropped && kinds.IsBound(claim.Object) && !ignored.Has(name) {
			findings.Add(u.warnAboutUnused(name))
		}
	}
	return findings, nil
}

// listDroppedClaims returns the claims that the templates no longer have, and the prefixes of deleted StatefulSets.
func (u *upgrade) listDroppedClaims(stages []*stage) (names, prefixes sets.Set[string]) {
	names = u.keeper.dropped.Clone()
	for _, e := range u.abandoned {
		if isClaim(e.Key.Ref()) {
			names.Insert(e.Key.Name)
		}
	}
	prefixes = sets.New[string]()
	for _, st := range stages {
		for _, o := range st.plan.Objects {
			if o.Op == plan.OpDelete {
				prefixes.Insert(kinds.ListClaimPrefixes(o.Live)...)
			}
		}
	}
	return names, prefixes
}

func (u *upgrade) warnAboutUnused(claim string) plan.Finding {
	subject := plan.EffectObject{Kind: claimKind, Namespace: u.Namespace, Name: claim}
	predicate := "is left unused. It keeps its data"
	if u.keeper.kept.Has(claim) {
		predicate += ", but Deckhouse would delete it"
	}
	warning := plan.Finding{Type: failon.DataEffect, Object: subject, Severity: plan.SeverityWarning, IsEffect: true}
	warning.SetPredicate(predicate)
	return warning
}
