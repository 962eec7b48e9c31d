package planner

import (
	"context"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// A rollback leaves Jobs as they are, and marks their entries. The applies that follow it read these marks.

// skipRestoredJob leaves a Job alone that has run in the revision which a rollback has restored. It reports whether it does.
func skipRestoredJob(s *subject) bool {
	hash := s.entry.RanBefore
	if hash == "" || s.planner.Restores || s.planner.ForgetsJobRuns || !strings.HasPrefix(s.ContentHash, hash) { // a history cuts hashes short
		return false
	}
	s.Strategy.Noop = true
	s.Past.Awaited = false
	s.AddFinding(plan.Note(plan.TypeComparison, "the Job ran before the rollback; change it to run it again"))
	return true
}

// rerunLeftJob replaces a Job that a rollback has left, if it has failed, or has ended with other content.
func rerunLeftJob(ctx context.Context, s *subject) error {
	isApplied := s.Op == plan.OpNone || s.Op == plan.OpUpdate || s.Op == plan.OpAdopt
	hasFailed := readiness.IsFailedJob(s.Live)
	mustRun := (isApplied && hasFailed) || (s.Op == plan.OpBlocked && (hasFailed || readiness.HasFinished(s.Live)))
	if !s.entry.IsLeft || s.planner.Restores || !mustRun {
		return nil
	}
	if refusal := tryReplace(ctx, s); refusal != "" {
		s.SetOp(plan.OpRefuse, "the Job must run again, and the server refuses it: "+refusal)
		return nil
	}
	s.Past.Awaited = false
	if len(s.Differences) == 0 {
		s.Reason = "it failed before the rollback, so it runs again"
		s.Diff.Before = s.Diff.After
	}
	return nil
}
