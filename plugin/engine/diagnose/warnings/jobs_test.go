package warnings

import (
	"fmt"
	"testing"
	"time"
)

func newRunningJob(name, clock string) string {
	meta := "creationTimestamp: " + at(clock) + ", " + ownedBy("batch/v1", "CronJob", "c")
	return newObject("batch/v1", "Job", name, meta, "spec: {selector: {matchLabels: {job: "+name+"}}}, status: {ready: 0}")
}

func newCronJobEvent(reason, message string) string {
	rest := fmt.Sprintf("involvedObject: {uid: CronJob-c}, reason: %s, message: %s, lastTimestamp: %s", reason, message, at("11:59"))
	return newObject("v1", "Event", "e", "", rest)
}

func TestJobMayWaitFiveMinutesForANode(t *testing.T) {
	cronJob := newObject("batch/v1", "CronJob", "c", "", "")
	const pending = "status: {phase: Pending, conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable}]}"
	pod := newObject("v1", "Pod", "p", "labels: {job: a}, "+ownedBy("batch/v1", "Job", "a"), pending)
	checkScenarios(t, map[string]scenario{
		"four minutes":    {cronJob, newRunningJob("a", "11:56") + pod, ""},
		"next one is due": {cronJob, newRunningJob("a", "11:56") + pod + newCronJobEvent("JobAlreadyActive", "M"), ""},
		"six minutes":     {cronJob, newRunningJob("a", "11:54") + pod, "Job a is stuck.*"},
	})
}

func TestJobThatWasReplacedUnfinished(t *testing.T) {
	hourly := func(policy, edit, success string) string {
		const rest = "spec: {schedule: '0 * * * *', concurrencyPolicy: %s}, status: {lastScheduleTime: %s, lastSuccessfulTime: %s}"
		meta := "managedFields: [{manager: m, time: " + at(edit) + "}]"
		return newObject("batch/v1", "CronJob", "c", meta, fmt.Sprintf(rest, policy, at("12:00"), at(success)))
	}
	running := newRunningJob("b", "12:00")
	dueAtEleven := time.Date(2026, 3, 1, 11, 0, 0, 0, time.UTC).Unix() / 60
	deletion := newCronJobEvent("SuccessfulDelete", fmt.Sprint("Deleted job c-", dueAtEleven))
	const want = "Job b replaced a Job that hadn't succeeded"
	checkScenarios(t, map[string]scenario{
		"replaced":              {hourly("Replace", "01:00", "10:05"), running, want},
		"succeeded":             {hourly("Replace", "01:00", "11:05"), running + deletion, ""},
		"resumed":               {hourly("Replace", "11:30", "02:05"), running, ""},
		"edited, with an event": {hourly("Replace", "11:30", "02:05"), running + deletion, want},
		"both run":              {hourly("Allow", "01:00", "10:05"), running + newRunningJob("a", "11:00"), ""},
		"failure is deleted":    {hourly("Allow", "01:00", "10:05"), running, "Job b follows a run without a success"},
	})
}

// At UTC-8, the runs of 18:00 and 4:00 are at 2:00 and 12:00 UTC, and none lies between them.
func TestCronJobWithoutAZoneMayRunOutsideUTC(t *testing.T) {
	newCronJob := func(zone string) string {
		const rest = "spec: {schedule: '0 4,5,12,18 * * *', timeZone: '%s'}, status: {lastScheduleTime: %s, lastSuccessfulTime: %s}"
		return newObject("batch/v1", "CronJob", "c", "", fmt.Sprintf(rest, zone, at("12:00"), at("02:05")))
	}
	running := newRunningJob("b", "12:00")
	checkScenarios(t, map[string]scenario{
		"no zone": {newCronJob(""), running, ""},
		"UTC":     {newCronJob("UTC"), running, "Job b follows a run without a success"},
	})
}
