package planner

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// The rolling update of a Deployment with one replica starts a second Pod on its PVC. So the planner writes the strategy
// Recreate instead of that of the files: at the creation, or with the next rollout. The record keeps the files' strategy.

const recreatePurpose = "the strategy Recreate, so that only one Pod writes to its PVC"

// chooseStrategy compares a Deployment again if its rollout needs another strategy.
func (h Handovers) chooseStrategy(ctx context.Context, s *subject) (objectDecision, error) {
	if !s.mayNeedRecreate() {
		return nil, nil
	}
	restartsPods := func(d plan.Difference) bool { return plan.RestartsPods(readAfter(s.Object), d) }
	leavesRollingUpdate := h.leavesRollingUpdate(s.planner.Policy)
	var claims []object.Ref
	switch {
	case s.Op == plan.OpReplace:
		claims = s.listClaimsAtCreation()
	case s.Op != plan.OpUpdate || !slices.ContainsFunc(s.Differences, restartsPods):
	case leavesRollingUpdate && s.Request.AddsRecreate:
		return objectDecision{compareAgain(lesson{})}, nil
	case leavesRollingUpdate:
	case kinds.CountReplicas(s.PredictResult()) == 1:
		claims = s.ListOverlappedClaims()
	}
	isExclusive, err := s.hasExclusiveClaim(ctx, claims)
	if !isExclusive {
		return nil, err
	}
	return objectDecision{compareAgain(lesson{needsRecreate: true})}, nil
}

// mayNeedRecreate reports whether the files have a rolling update for a Deployment that writes to a PVC.
func (s *subject) mayNeedRecreate() bool {
	body := s.Desired.Body
	if s.Ref.GroupKind() != kinds.Deployment || kinds.IsRecreated(body) || len(kinds.ListWrittenClaims(s.Ref, body)) == 0 {
		return false
	}
	accepted := slices.Concat(plan.ListAccepted(s.Live), plan.ListAccepted(body))
	return !slices.Contains(accepted, failon.SecondWriterEffect)
}

// leavesRollingUpdate reports whether the user accepts a second writer, or the run stops on that warning. A run that
// doesn't wait couldn't restore the old Pod after a failed pull.
func (h Handovers) leavesRollingUpdate(p Policy) bool {
	const check = failon.SecondWriterEffect
	stops := p.FailOn.FindDefault(check) == failon.StopOnWarning || (h.YieldsToFailOn && p.FailOn.Has(check))
	return p.FailOn.HasException(check) || (p.NoWait && stops)
}

// listClaimsAtCreation returns the PVCs of a new Deployment that is going to have one Pod.
func (s *subject) listClaimsAtCreation() []object.Ref {
	if s.scaled || kinds.CountReplicas(s.Request.Send) != 1 || s.planner.FailOn.HasException(failon.SecondWriterEffect) {
		return nil
	}
	return kinds.ListWrittenClaims(s.Ref, s.Desired.Body)
}

// hasExclusiveClaim reports whether one of the PVCs is for one node. The effect second-writer reports a missing permission.
func (s *subject) hasExclusiveClaim(ctx context.Context, claims []object.Ref) (bool, error) {
	for _, ref := range claims {
		claim, err := s.readClaim(ctx, ref)
		if cluster.IsFailedRead(err) {
			return false, fmt.Errorf("check whether two Pods of %s may write to PVC %s: %w", s.Ref, ref.Name, err)
		}
		if kinds.FindExclusiveMode(claim) != "" {
			return true, nil
		}
	}
	return false, nil
}

// readClaim returns nil for a missing PVC. One in the files needs no request.
func (s *subject) readClaim(ctx context.Context, ref object.Ref) (map[string]any, error) {
	if desired := s.run.claims[ref]; desired != nil {
		return desired, nil
	}
	return s.run.pods.Get(ctx, ref)
}

// keepSingleWriter follows chooseStrategy. Otherwise it keeps a Recreate that an earlier run has chosen, while the
// Deployment needs it.
func keepSingleWriter(ctx context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	if s.Ref.GroupKind() != kinds.Deployment || kinds.IsRecreated(c.desired) {
		return nil, nil
	}
	wasChosen := kinds.IsRecreated(c.live) && compare.Holds(c.ownership.Owned(), fieldpath.MakePathOrDie("spec", "strategy", "type"))
	if wasChosen {
		d = append(d, rewriteApplied(withRecreate))
	}
	switch {
	case s.lesson != nil && s.lesson.needsRecreate:
		d = append(d, addRecreate, note(plan.Note(plan.TypeComparison, "it gets "+recreatePurpose)))
	case s.lesson == nil && wasChosen && s.stillNeedsRecreate(ctx):
		d = append(d, addRecreate, note(plan.Detail(plan.TypeComparison, "it keeps "+recreatePurpose)))
	}
	return d, nil
}

// stillNeedsRecreate is also true if a PVC can't be read.
func (s *subject) stillNeedsRecreate(ctx context.Context) bool {
	mayBeExclusive := func(ref object.Ref) bool {
		claim, err := s.readClaim(ctx, ref)
		return err != nil || kinds.FindExclusiveMode(claim) != ""
	}
	body := s.Desired.Body
	return s.mayNeedRecreate() && kinds.CountReplicas(body) <= 1 && slices.ContainsFunc(kinds.ListWrittenClaims(s.Ref, body), mayBeExclusive)
}

// createSingleWriter gives a new Deployment the strategy Recreate, if a later rollout would need it.
func createSingleWriter(ctx context.Context, s *subject) (objectDecision, error) {
	if !s.mayNeedRecreate() {
		return nil, nil
	}
	isExclusive, err := s.hasExclusiveClaim(ctx, s.listClaimsAtCreation())
	if !isExclusive {
		return nil, err
	}
	return objectDecision{addRecreate, note(plan.Note(plan.TypeComparison, "it gets "+recreatePurpose))}, nil
}

// indexClaims returns the PVCs of all manifests.
func indexClaims(inputs []Input) map[object.Ref]map[string]any {
	claims := map[object.Ref]map[string]any{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if ref := o.Ref(); ref.GroupKind() == kinds.PersistentVolumeClaim {
				claims[ref] = o.Body
			}
		}
	}
	return claims
}

// withRecreate returns a copy of a Deployment that stops its old Pods before it starts new ones.
func withRecreate(deployment map[string]any) map[string]any {
	return fields.Set(deployment, fieldpath.MakePathOrDie("spec", "strategy"), map[string]any{"type": "Recreate"})
}
