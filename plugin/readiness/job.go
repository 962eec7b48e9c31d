package readiness

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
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
	suspended, _, _ := unstructured.NestedBool(live.Object, "spec", "suspend")
	if suspended {
		return Verdict{State: Ready, Note: "it is suspended and doesn't run until a user resumes it"}
	}
	count := counts(live)
	return waiting(fmt.Sprintf("not complete: %d active, %d succeeded, %d failed",
		count("active"), count("succeeded"), count("failed")))
}

func isComplete(job *unstructured.Unstructured) bool {
	return FindCondition(job.Object, "Complete").Status == "True"
}

// CleansUp reports whether an object is a Job that Kubernetes deletes some time after it
// has finished.
func CleansUp(u *unstructured.Unstructured) bool {
	_, found, _ := unstructured.NestedFieldNoCopy(u.Object, "spec", "ttlSecondsAfterFinished")
	return found && u.GetKind() == kinds.Job.Kind
}

// IsUnfinishedJob reports whether an object runs to completion, and may still have running Pods.
func IsUnfinishedJob(ref object.Ref, live map[string]any) bool {
	kind := kinds.FindWorkload(ref.GroupKind())
	return kind.Ends && kind.Child.Empty() && !isComplete(&unstructured.Unstructured{Object: live})
}
