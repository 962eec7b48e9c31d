package planner

import (
	"context"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// A rollback leaves Jobs as they are, and marks their entries. The applies that follow it read these marks.

// skipRestoredJob leaves a Job alone that has run in the revision which a rollback has restored.
func skipRestoredJob(_ context.Context, s *subject) (objectDecision, error) {
	hash := s.entry.RanBefore
	if hash == "" || !strings.HasPrefix(s.ContentHash, hash) { // a history cuts hashes short
		return nil, nil
	}
	f := plan.Note(plan.TypeComparison, "the Job ran before the rollback; change it to run it again")
	return objectDecision{leaveAlone, forgetWait, note(f)}, nil
}

// rerunLeftJob replaces a Job that a rollback has left, if it has failed, or has ended with other content.
func rerunLeftJob(ctx context.Context, s *subject) (objectDecision, error) {
	isApplied := s.Op == plan.OpNone || s.Op == plan.OpUpdate || s.Op == plan.OpAdopt
	hasFailed := readiness.IsFailedJob(s.Live)
	mustRun := (isApplied && hasFailed) || (s.Op == plan.OpBlocked && (hasFailed || readiness.HasFinished(s.Live)))
	if !s.entry.IsLeft || !mustRun {
		return nil, nil
	}
	d, refusal := tryReplace(ctx, s)
	if refusal != "" {
		return objectDecision{setOp(plan.OpRefuse, "the Job must run again, and the server refuses it: "+refusal)}, nil
	}
	if len(s.Differences) == 0 {
		d = append(d, showUnchanged("it failed before the rollback, so it runs again"))
	}
	return append(d, forgetWait), nil
}
