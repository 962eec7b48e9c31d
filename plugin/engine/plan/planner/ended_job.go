package planner

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// planEndedJob plans a Job that its TTL has removed. It reports whether the Job stays removed.
func planEndedJob(s *subject, live *unstructured.Unstructured) bool {
	if s.Ref.Kind != kinds.Job.Kind || s.Strategy.LeftAlone() { // the Jobs of Volcano have a TTL too
		return false
	}
	isUnchanged := s.recorded && s.hasRecordedContent()
	applied := s.entry.LastApplied()
	if isUnchanged {
		applied = s.Desired.Body // the user may be unable to read the record's copy
	}
	end := plan.JudgeRemovedJob(s.entry, applied, live)
	s.Past.JobEnd = cmp.Or(end, s.entry.JobEnd)
	switch {
	case s.planner.ForgetsJobRuns:
	case !isUnchanged || end == "":
	case s.planner.Restores: // the user has selected it
	case end == readiness.JobFailed:
		s.AddFinding(plan.Note(plan.TypeComparison, "the Job failed and was deleted, so it runs again"))
	default:
		keepJobRemoved(s, end)
	}
	return s.Past.Finished
}

// isRemovedByTTL reports whether a recorded Job has ended, and only stays until Kubernetes has deleted its Pods.
func isRemovedByTTL(s *subject, live *unstructured.Unstructured) bool {
	awaitsOnlyPods := slices.Equal(live.GetFinalizers(), []string{metav1.FinalizerDeleteDependents})
	isOwn := s.entry.UID == string(live.GetUID())
	return isOwn && live.GetDeletionTimestamp() != nil && awaitsOnlyPods && readiness.ReadJobEnd(live.Object) != ""
}

// planAfterRemoval plans a new Job as a replacement, so that the run first waits for the end of the deletion.
func planAfterRemoval(ctx context.Context, s *subject) error {
	s.whyDeferred = "the earlier Job still has its name"
	err := planNew(ctx, s)
	if s.Op == plan.OpCreate {
		s.SetOp(plan.OpReplace, "the earlier Job has ended, and is being deleted")
		s.Past.Missing = false
		s.Strategy.Propagation = metav1.DeletePropagationForeground
	}
	return err
}

func keepJobRemoved(s *subject, end readiness.JobEnd) {
	s.Past.Finished = true
	s.Past.JobEnd = end
	switch {
	case s.IsUnfinishedJob():
		f := plan.Warning(failon.TypeUnfinishedJob,
			"%s may have failed: the last run ended while it waited, and the Job was deleted since; %s. "+
				"If it has succeeded, --fail-on=-%s records it as done", s.Ref.Brief(), plan.UnseenJobAdvice, failon.TypeUnfinishedJob)
		s.addPlanFinding(f.In(s.Manifest).About(s.Ref))
	case end == readiness.JobUnseen:
		f := plan.NotChecked(plan.TypeReadiness, "%s: %s; %s", s.Ref, plan.UnseenJobReason, plan.UnseenJobAdvice)
		s.planFindings.Add(f.In(s.Manifest).About(s.Ref))
	default:
		s.AddFinding(plan.Note(plan.TypeComparison,
			"the Job finished and was deleted (ttlSecondsAfterFinished); change it to run it again"))
	}
}
