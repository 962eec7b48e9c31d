package warnings

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxJobWait is how long a Job may wait for a node, which an autoscaler may have to start first.
const maxJobWait = 5 * time.Minute

// checkJobs reports the newest trouble of a CronJob: a Job that can't start, or the failure of the last one.
func (s *search) checkJobs(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) []finding {
	if ref.GroupKind() != kinds.CronJob || kinds.IsIdle(live.Object) {
		return nil
	}
	all, err := s.Pods.ListKind(ctx, kinds.Job, ref.Namespace)
	if err != nil {
		s.noteUnread(kinds.Job.Kind, err)
		return nil
	}
	jobs := slice.Filter(all, func(job *unstructured.Unstructured) bool {
		isOwner := func(o metav1.OwnerReference) bool {
			return o.UID == live.GetUID()
		}
		return slices.ContainsFunc(job.GetOwnerReferences(), isOwner)
	})
	slices.SortStableFunc(jobs, func(a, b *unstructured.Unstructured) int {
		return b.GetCreationTimestamp().Compare(a.GetCreationTimestamp().Time)
	})
	found := s.findFailingJob(ctx, live, jobs)
	if found != nil {
		return found
	}
	found = s.findSkippedRun(ctx, live, jobs)
	if found != nil {
		return found
	}
	found = s.findReplacedJob(ctx, live, jobs)
	if found != nil {
		return found
	}
	return findDeletedFailure(live, jobs)
}

// findFailingJob looks at the Jobs since the last success, the newest first.
func (s *search) findFailingJob(
	ctx context.Context, cron *unstructured.Unstructured, jobs []*unstructured.Unstructured,
) []finding {
	for _, job := range jobs {
		verdict := readiness.Of(job)
		switch {
		case job.GetDeletionTimestamp() != nil:
		case verdict.State == readiness.Ready, isFollowedBySuccess(cron, job, jobs):
			return nil
		case verdict.State == readiness.Failed:
			return reportJob(job, "failed ("+readiness.FindCondition(job.Object, "Failed").Reason+")")
		case s.isStuck(ctx, job):
			return reportJob(job, "is stuck")
		}
	}
	return nil
}

// isFollowedBySuccess reports whether a later Job has succeeded, which may be deleted. An earlier Job that merely
// ended later doesn't count.
func isFollowedBySuccess(cron, job *unstructured.Unstructured, jobs []*unstructured.Unstructured) bool {
	success := readTime(cron, "lastSuccessfulTime")
	for _, other := range jobs {
		if !success.IsZero() && readTime(other, "completionTime").Equal(success) {
			success = other.GetCreationTimestamp().Time
			break
		}
	}
	return success.After(job.GetCreationTimestamp().Time)
}

func reportJob(job *unstructured.Unstructured, state string) []finding {
	return []finding{{
		kind:    TypeJob,
		text:    "Job " + job.GetName() + " " + state,
		time:    job.GetCreationTimestamp().Time,
		remedy:  cause.Remedy{Advice: "read its events", Command: cause.SpellDescribe(job)},
		explain: func(ctx context.Context, f cause.Finder) cause.Cause { return f.Find(ctx, job, "") },
	}}
}

// isStuck reports whether the Pods of an unfinished Job are refused, have had no node for long, or all fail.
func (s *search) isStuck(ctx context.Context, job *unstructured.Unstructured) bool {
	all, err := s.Pods.Find(ctx, job)
	if err != nil {
		s.noteUnread(kinds.Pod.Kind, err)
		return false
	}
	if len(all) == 0 {
		return readiness.FindRefusalOfPods(job, func() []readiness.Event { return s.listEvents(ctx, job) }) != ""
	}
	return !slices.ContainsFunc(all, func(pod readiness.Pod) bool {
		pod.Events = s.listEvents(ctx, pod.Unstructured)
		if readiness.FindCondition(pod.Object, "PodScheduled").Status == "False" {
			return s.mayStillWait(job)
		}
		return !readiness.JudgePod(pod).IsBroken()
	})
}

func (s *search) mayStillWait(job *unstructured.Unstructured) bool {
	return s.Now.Sub(job.GetCreationTimestamp().Time) < maxJobWait
}

func (s *search) listEvents(ctx context.Context, about *unstructured.Unstructured) []readiness.Event {
	events, err := s.Pods.ListEvents(ctx, about)
	s.noteUnread("Event", err)
	return events
}

// findSkippedRun reports why the controller has created no Job since the newest one.
func (s *search) findSkippedRun(
	ctx context.Context, cron *unstructured.Unstructured, jobs []*unstructured.Unstructured,
) []finding {
	started := readTime(cron, "lastScheduleTime")
	if len(jobs) > 0 {
		started = jobs[0].GetCreationTimestamp().Time
	}
	for _, e := range s.listEvents(ctx, cron) {
		failureReasons := []string{"FailedCreate", "MissSchedule", "UnknownTimeZone", "UnparseableSchedule", "InvalidSchedule"}
		switch {
		case !e.Last.After(started) || e.Reason == "SuccessfulCreate":
			return nil
		case e.Reason == "JobAlreadyActive" && len(jobs) > 0 && readiness.Of(jobs[0]).State == readiness.Waiting:
			isStarting := object.Field(jobs[0].Object, "status", "ready") == int64(0)
			if isStarting && s.mayStillWait(jobs[0]) {
				return nil
			}
			return reportJob(jobs[0], "still runs, so the next one can't start")
		case slices.Contains(failureReasons, e.Reason):
			remedy := cause.Remedy{Advice: "read its events", Command: cause.SpellDescribe(cron)}
			return []finding{{kind: TypeJob, text: "its Job can't start: " + e.Message, time: e.Last, remedy: remedy}}
		}
	}
	return nil
}

// findDeletedFailure reports a last run without a success whose Job is deleted.
func findDeletedFailure(cron *unstructured.Unstructured, jobs []*unstructured.Unstructured) []finding {
	scheduled := readTime(cron, "lastScheduleTime")
	hasJob := (len(jobs) > 0 && !jobs[0].GetCreationTimestamp().Time.Before(scheduled)) ||
		object.Field(cron.Object, "status", "active") != nil
	if hasJob || deletesJobsAtOnce(cron) || !scheduled.After(readTime(cron, "lastSuccessfulTime")) {
		return nil
	}
	remedy := cause.Remedy{Advice: "keep failed Jobs for longer, and read its events", Command: cause.SpellDescribe(cron)}
	return []finding{{kind: TypeJob, text: "its last Job was deleted without a success", time: scheduled, remedy: remedy}}
}

// deletesJobsAtOnce reports a time to live of 0. The controller may then miss a success.
func deletesJobsAtOnce(cron *unstructured.Unstructured) bool {
	return object.Field(cron.Object, "spec", "jobTemplate", "spec", "ttlSecondsAfterFinished") == int64(0)
}

func readTime(live *unstructured.Unstructured, field string) time.Time {
	at, _ := time.Parse(time.RFC3339, fields.TextAt(live.Object, "status", field)) // zero if it is missing
	return at
}
