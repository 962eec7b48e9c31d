package plan

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// UnseenJobReason and UnseenJobAdvice describe a removed Job with the end readiness.JobUnseen.
const (
	UnseenJobReason = "not checked: the Job was deleted before a run saw whether it succeeded"
	UnseenJobAdvice = "to run it again, change it in the files, for example add an annotation"
)

// IsUnfinishedJob reports whether a run has ended while it waited for a Job, and the Job's TTL has removed it since.
func (o *Object) IsUnfinishedJob() bool {
	return o.Past.Finished && o.Past.Awaited && o.Past.JobEnd == readiness.JobUnseen
}

// JudgeRemovedJob returns the end of the Job of an entry, if it has ended and was removed. Otherwise the result is empty.
// applied is the content of the entry, and live is nil for a missing object.
func JudgeRemovedJob(e state.Entry, applied map[string]any, live *unstructured.Unstructured) readiness.JobEnd {
	switch {
	case live == nil && e.RanBefore != "" && e.RanBefore == e.ContentHash:
		return readiness.JobCompleted
	case e.ContentHash == "" || !readiness.HasTTL(applied):
		return ""
	case live != nil && live.GetDeletionTimestamp() != nil:
		return readiness.ReadJobEnd(live.Object) // Kubernetes deletes its Pods first
	case live != nil:
		return ""
	case e.JobEnd != "":
		return e.JobEnd
	case e.Awaited: // JobEnd is optional in format 5
		return readiness.JobUnseen
	}
	return readiness.JobCompleted // no run has waited for it, and it must not run twice
}
