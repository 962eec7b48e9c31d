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

// strategyChoice is the strategy with which a Deployment is compared.
type strategyChoice int

const (
	// keepStrategy keeps a Recreate that an earlier run has chosen, while the Deployment needs it.
	keepStrategy strategyChoice = iota
	chooseRecreate
	useStrategyOfFiles
)

// runWithSingleWriter plans an object, and plans a Deployment again if its rollout needs another strategy.
func runWithSingleWriter(ctx context.Context, s *subject, stages []step) (err error) {
	start := *s.Object
	findings := s.planFindings
	s.strategy = keepStrategy
	if err := runWithFittingTypes(ctx, s, stages); err != nil {
		return err
	}
	s.strategy, err = chooseStrategy(ctx, s)
	if err != nil {
		return err
	}
	if s.strategy == keepStrategy {
		return nil
	}
	*s.Object = start
	s.planFindings = findings
	return runWithFittingTypes(ctx, s, stages)
}

// chooseStrategy judges the first plan of an existing object.
func chooseStrategy(ctx context.Context, s *subject) (strategyChoice, error) {
	if !s.mayNeedRecreate() || !s.planner.HandsOver {
		return keepStrategy, nil
	}
	addFacts(s.Object)
	var claims []object.Ref
	switch {
	case s.Op == plan.OpReplace:
		claims = s.listClaimsAtCreation()
	case s.Op != plan.OpUpdate || !s.RestartsPods():
	case s.planner.leavesRollingUpdate() && s.Request.AddsRecreate:
		return useStrategyOfFiles, nil
	case s.planner.leavesRollingUpdate():
	case kinds.CountReplicas(s.PredictResult()) == 1:
		claims = s.ListOverlappedClaims()
	}
	isExclusive, err := s.hasExclusiveClaim(ctx, claims)
	if isExclusive {
		return chooseRecreate, nil
	}
	return keepStrategy, err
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
func (p Policy) leavesRollingUpdate() bool {
	const check = failon.SecondWriterEffect
	stops := p.FailOn.FindDefault(check) == failon.StopOnWarning || (p.IsWhole && p.FailOn.Has(check))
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

// keepSingleWriter is the step of prepareSteps that applies the strategyChoice.
func keepSingleWriter(ctx context.Context, s *subject) error {
	c := s.comparison
	if s.Ref.GroupKind() != kinds.Deployment || kinds.IsRecreated(c.desired) {
		return nil
	}
	wasChosen := kinds.IsRecreated(c.live) && compare.Holds(c.ownership.Owned(), fieldpath.MakePathOrDie("spec", "strategy", "type"))
	if wasChosen && c.applied != nil {
		c.applied = withRecreate(c.applied)
	}
	isKept := wasChosen && s.strategy == keepStrategy && s.stillNeedsRecreate(ctx)
	if isKept || s.strategy == chooseRecreate {
		s.rewrite(withRecreate)
		s.noteRecreate(isKept)
	}
	return nil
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
func createSingleWriter(ctx context.Context, s *subject) error {
	if !s.mayNeedRecreate() || !s.planner.HandsOver {
		return nil
	}
	isExclusive, err := s.hasExclusiveClaim(ctx, s.listClaimsAtCreation())
	if isExclusive {
		s.Request.Send = withRecreate(s.Request.Send)
		s.Diff.After = withRecreate(s.Diff.After)
		s.noteRecreate(false)
	}
	return err
}

func (s *subject) noteRecreate(isKept bool) {
	const purpose = "the strategy Recreate, so that only one Pod writes to its PVC"
	s.Request.AddsRecreate = true
	if isKept {
		s.AddFinding(plan.Detail(plan.TypeComparison, "it keeps "+purpose))
		return
	}
	s.AddFinding(plan.Note(plan.TypeComparison, "it gets "+purpose))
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
