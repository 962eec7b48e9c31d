package planner

import (
	"cmp"
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// findJobEnd notes how the Job of the record has ended.
func findJobEnd(_ context.Context, s *subject) (objectDecision, error) {
	if !isTrackedJob(s) {
		return nil, nil
	}
	return objectDecision{setJobEnd(cmp.Or(judgeRemovedJob(s), s.entry.JobEnd))}, nil
}

// isTrackedJob goes by the kind alone, since the Jobs of Volcano have a TTL too.
func isTrackedJob(s *subject) bool { return s.Ref.Kind == kinds.Job.Kind && !s.Strategy.LeftAlone() }

func judgeRemovedJob(s *subject) readiness.JobEnd {
	applied := s.entry.LastApplied()
	if s.recorded && s.hasRecordedContent() {
		applied = s.Desired.Body // the user may be unable to read the record's copy
	}
	return plan.JudgeRemovedJob(s.entry, applied, s.found)
}

// keepEndedJob doesn't run an unchanged Job again that its TTL has removed, unless it has failed.
func keepEndedJob(_ context.Context, s *subject) (objectDecision, error) {
	if !isTrackedJob(s) || !s.recorded || !s.hasRecordedContent() {
		return nil, nil
	}
	end := judgeRemovedJob(s)
	switch {
	case end == "":
		return nil, nil
	case end == readiness.JobFailed:
		return objectDecision{note(plan.Note(plan.TypeComparison, "the Job failed and was deleted, so it runs again"))}, nil
	case end == readiness.JobUnseen && s.Past.Awaited:
		f := plan.Warning(failon.TypeUnfinishedJob,
			"%s may have failed: the last run ended while it waited, and the Job was deleted since; %s. "+
				"If it has succeeded, --fail-on=-%s records it as done", s.Ref.Brief(), plan.UnseenJobAdvice, failon.TypeUnfinishedJob)
		return objectDecision{keepRemoved, remark(f.In(s.Manifest).About(s.Ref))}, nil
	case end == readiness.JobUnseen:
		f := plan.NotChecked(plan.TypeReadiness, "%s: %s; %s", s.Ref, plan.UnseenJobReason, plan.UnseenJobAdvice)
		return objectDecision{keepRemoved, remark(f.In(s.Manifest).About(s.Ref))}, nil
	}
	f := plan.Note(plan.TypeComparison, "the Job finished and was deleted (ttlSecondsAfterFinished); change it to run it again")
	return objectDecision{keepRemoved, note(f)}, nil
}
