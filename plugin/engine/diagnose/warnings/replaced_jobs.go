package warnings

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// findReplacedJob reports a running Job whose predecessor was deleted without a success. With the policy Replace,
// a CronJob whose Jobs never finish always has one young Job, and no failed one. jobs has the newest first.
func (s *search) findReplacedJob(
	ctx context.Context, cronJob *unstructured.Unstructured, jobs []*unstructured.Unstructured,
) []finding {
	jobs = slice.Filter(jobs, func(job *unstructured.Unstructured) bool { return job.GetDeletionTimestamp() == nil })
	if len(jobs) == 0 || readiness.Of(jobs[0]).State != readiness.Waiting || deletesJobsAtOnce(cronJob) {
		return nil
	}
	// The runs up to this time are accounted for.
	since := readTime(cronJob, "lastSuccessfulTime")
	if len(jobs) > 1 && jobs[1].GetCreationTimestamp().After(since) {
		since = jobs[1].GetCreationTimestamp().Time
	}
	if !wasDueTwice(cronJob, since) && !hasDeletedJob(s.listEvents(ctx, cronJob), since) {
		return nil
	}
	if object.Field(cronJob.Object, "spec", "concurrencyPolicy") == "Replace" {
		return reportJob(jobs[0], "replaced a Job that hadn't succeeded")
	}
	return reportJob(jobs[0], "follows a run without a success")
}

// wasDueTwice reports whether the schedule had another run between a time and the last run. Runs before the last
// edit don't count, since the CronJob may have been suspended, or have had another schedule.
func wasDueTwice(cronJob *unstructured.Unstructured, since time.Time) bool {
	zone := fields.TextAt(cronJob.Object, "spec", "timeZone")
	schedule, err := cron.ParseStandard("TZ=" + cmp.Or(zone, "UTC") + " " + fields.TextAt(cronJob.Object, "spec", "schedule"))
	if err != nil {
		return false // the events still show the last hour
	}
	starts := []time.Time{since, cronJob.GetCreationTimestamp().Time}
	for _, entry := range cronJob.GetManagedFields() {
		if entry.Subresource == "" && entry.Time != nil {
			starts = append(starts, entry.Time.Time)
		}
	}
	start := slices.MaxFunc(starts, time.Time.Compare)
	last := readTime(cronJob, "lastScheduleTime")
	if !hasTwoRuns(schedule, start, last) {
		return false
	}
	return zone != "" || hasTwoRunsInAllZones(schedule, start, last)
}

func hasTwoRuns(schedule cron.Schedule, start, last time.Time) bool {
	first := schedule.Next(start)
	second := schedule.Next(first)
	return !first.IsZero() && !second.After(last)
}

// hasTwoRunsInAllZones checks each offset from UTC that fits the last run. A CronJob without timeZone uses the zone
// of the controller manager, which the API doesn't show.
func hasTwoRunsInAllZones(schedule cron.Schedule, start, last time.Time) bool {
	for offset := -12 * time.Hour; offset <= 14*time.Hour; offset += 15 * time.Minute {
		localLast := last.Add(offset)
		isPossible := schedule.Next(localLast.Add(-time.Second)).Equal(localLast)
		if isPossible && !hasTwoRuns(schedule, start.Add(offset), localLast) {
			return false
		}
	}
	return true
}

// hasDeletedJob reports whether the controller deleted a Job that was due after a time. The name of a Job ends
// with that moment, in minutes since 1970.
func hasDeletedJob(events []readiness.Event, since time.Time) bool {
	return slices.ContainsFunc(events, func(e readiness.Event) bool {
		suffix := e.Message[strings.LastIndex(e.Message, "-")+1:]
		minutes, err := strconv.ParseInt(suffix, 10, 64)
		return e.Reason == "SuccessfulDelete" && err == nil && time.Unix(minutes*60, 0).After(since)
	})
}
