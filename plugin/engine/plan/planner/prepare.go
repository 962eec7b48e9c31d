package planner

import (
	"context"
	"fmt"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// prepareDesired rewrites an existing object before it is compared.
func prepareDesired(ctx context.Context, s *subject) error {
	l := &s.planner.RuleList
	return runSteps(ctx, s, []step{
		startComparison, findLastApplied, ignoreMarks, phase(l.prepare), keepLiveValues, phase(l.rewrite), phase(l.reconcile),
	})
}

// startComparison starts the comparison of an existing object.
func startComparison(ctx context.Context, s *subject) error {
	entries, err := compare.Owners(s.Live)
	if err != nil {
		return fmt.Errorf("%s: %w", s.Ref, err)
	}
	policy := s.planner.Policy
	policy.ForceConflicts = policy.ForceConflicts || s.Strategy.Authoritative
	isOfOwnRelease := s.isOfOwnRelease()
	s.comparison = &comparison{
		policy:    policy,
		procedure: s.planner.RuleList.procedure,
		custom:    !kinds.IsBuiltIn(s.Ref.Group),
		live:      compare.Normalize(s.Live),
		ownership: compare.Ownership{
			Manager: policy.FieldManager,
			Adopted: func(a compare.Author) bool { return s.planner.adopts(a) || (isOfOwnRelease && a.IsHelmApply()) },
			Entries: entries,
			Puts:    s.Mapping.SupportsOnlyPut(),
		},
	}
	s.skipsSchema = s.skipsSchema && hasNoOtherManager(s.comparison.ownership)
	if !s.skipsSchema {
		readSchema(ctx, s, true)
	}
	s.comparison.schema = s.schema
	s.comparison.lastRun = s.lastRun()
	s.comparison.desired, s.comparison.status = buildRequest(s)
	return nil
}

// leftField is a field that keeps its live value although the files have another one. The plan
// counts it as an ignored difference, so the result is never cached.
type leftField struct {
	path    fieldpath.Path
	because string
}
