package readiness

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// jobRule calls a Job ready when it is complete. kstatus already does so while it runs.
// The condition FailureTarget doesn't count: it announces a failure while Pods still run.
func jobRule(live *unstructured.Unstructured) Verdict {
	c := FindCondition(live.Object, "Failed")
	if c.Status == "True" {
		return failed(c.Text())
	}
	if isComplete(live) {
		return Verdict{State: Ready}
	}
	if IsSuspendedJob(live.Object) {
		return Verdict{State: Ready, Note: "it is suspended and doesn't run until a user resumes it"}
	}
	count := counts(live)
	return waiting(fmt.Sprintf("not complete: %d active, %d succeeded, %d failed",
		count("active"), count("succeeded"), count("failed")))
}

// JobHasRun is a rule for a Job that must run before other work continues. A queue such as Kueue suspends a Job until
// it has room for it.
func JobHasRun(live *unstructured.Unstructured) (Verdict, bool) {
	if !IsSuspendedJob(live.Object) {
		return Verdict{}, false
	}
	return waiting("it is suspended, and waits until a queue or a user resumes it"), true
}

// IsSuspendedJob reports whether an object is an unfinished Job with spec.suspend. body may be nil.
func IsSuspendedJob(body map[string]any) bool {
	return object.Field(body, "spec", "suspend") == true && object.RefOf(body).GroupKind() == kinds.Job && !HasFinished(body)
}

func isComplete(job *unstructured.Unstructured) bool {
	return FindCondition(job.Object, "Complete").Status == "True"
}

// HasTTL reports whether an object is a Job that Kubernetes removes some time after its end.
func HasTTL(body map[string]any) bool {
	return body["kind"] == kinds.Job.Kind && object.Field(body, "spec", "ttlSecondsAfterFinished") != nil
}

// JobEnd is what runs have seen of the end of a Job. Its TTL removes that fact from the cluster.
type JobEnd string

// The ends of a Job.
const (
	JobCompleted JobEnd = "completed"
	JobFailed    JobEnd = "failed"
	JobUnseen    JobEnd = "unseen" // a run has waited for the Job, and didn't see its end
)

// ReadJobEnd returns the end that a live Job with a TTL shows. It is empty for an unfinished Job, and for other objects.
func ReadJobEnd(live map[string]any) JobEnd {
	switch {
	case !HasTTL(live):
		return ""
	case IsFailedJob(live):
		return JobFailed
	case FindCondition(live, "Complete").Status == "True":
		return JobCompleted
	}
	return ""
}

// IsUnfinishedJob reports whether an object runs to completion, and may still have running Pods.
func IsUnfinishedJob(ref object.Ref, live map[string]any) bool {
	kind := kinds.FindWorkload(ref.GroupKind())
	return kind.Ends && kind.Child.Empty() && !isComplete(&unstructured.Unstructured{Object: live})
}

// HasFinished reports whether an object is a Job or a Pod that has ended. An update wouldn't run it again.
func HasFinished(live map[string]any) bool {
	switch object.RefOf(live).GroupKind() {
	case kinds.Job:
		return FindCondition(live, "Complete").Status == "True" || FindCondition(live, "Failed").Status == "True"
	case kinds.Pod:
		return kinds.HasFinished(live)
	}
	return false
}

// MayBeUnstarted reports whether the status of a live Job shows no Pod that has run. Only its Pods can confirm that.
func MayBeUnstarted(job map[string]any) bool {
	status := fields.MapAt(job, "status")
	hasCounted := slices.ContainsFunc([]string{"ready", "succeeded", "failed", "terminating"}, func(key string) bool {
		count, _ := status[key].(int64)
		return count > 0
	})
	return !hasCounted && len(fields.MapAt(status, "uncountedTerminatedPods")) == 0 && !HasFinished(job)
}

// HasStarted reports whether any container of a Pod runs, or has run.
func HasStarted(pod map[string]any) bool {
	status := fields.MapAt(pod, "status")
	containers := slices.Concat(fields.MapsAt(status, "initContainerStatuses"), fields.MapsAt(status, "containerStatuses"))
	hasRun := func(c map[string]any) bool {
		return len(fields.MapAt(c, "lastState")) > 0 || (len(fields.MapAt(c, "state")) > 0 && object.Field(c, "state", "waiting") == nil)
	}
	phase := fields.TextAt(status, "phase")
	return slices.ContainsFunc(containers, hasRun) || (phase != "" && phase != "Pending")
}

// IsFailedJob reports whether a live Job has failed, even if its last Pods are still being deleted.
func IsFailedJob(live map[string]any) bool {
	return FindCondition(live, "Failed").Status == "True" || FindCondition(live, "FailureTarget").Status == "True"
}
