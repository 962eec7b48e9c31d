package inventory

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// These are the statuses of recorded objects. They have the names of the original tool.
const (
	Ready    = "Ready"
	NotReady = "NotReady"
	Missing  = "Missing"
	Unknown  = "Error" // the object can't be read
)

// ObjectStatus is the status of a recorded object.
type ObjectStatus struct {
	Status, Reason string
	// Failed is set if waiting won't make the object ready.
	Failed bool
	// IsUnseenJob is set for a removed Job whose end no run has seen.
	IsUnseenJob bool
}

// Judge returns the status of an entry's object. It gives the judge the strategy of the live object.
func Judge(e state.Entry, f Found, judge rules.Judge) ObjectStatus {
	end := judgeRemovedJob(e, f.Object)
	switch {
	case f.Err != nil:
		return ObjectStatus{Status: Unknown, Reason: f.Err.Error()}
	case end == readiness.JobFailed:
		return ObjectStatus{Status: NotReady, Reason: "failed, and deleted after its TTL", Failed: true}
	case end == readiness.JobUnseen && e.Awaited:
		return ObjectStatus{Status: NotReady, Reason: plan.UnseenJobReason, IsUnseenJob: true}
	case end == readiness.JobUnseen:
		return ObjectStatus{Status: Ready, Reason: plan.UnseenJobReason, IsUnseenJob: true}
	case end == readiness.JobCompleted && e.RanBefore == e.ContentHash:
		return ObjectStatus{Status: Ready, Reason: "finished before the rollback"}
	case end == readiness.JobCompleted:
		return ObjectStatus{Status: Ready, Reason: "finished, and deleted after its TTL"}
	case f.Object == nil:
		return ObjectStatus{Status: Missing}
	}
	strategy, err := rules.StrategyOf(f.Object.Object)
	if err != nil {
		return ObjectStatus{Status: Unknown, Reason: err.Error()}
	}
	judge.Strategy = strategy
	v := judge.Decide(f.Object)
	switch v.State {
	case readiness.Ready:
		return ObjectStatus{Status: Ready, Reason: cmp.Or(v.Note, describeIdle(e.Key, f.Object))}
	case readiness.Failed:
		return ObjectStatus{Status: NotReady, Reason: "failed: " + v.Reason, Failed: true}
	case readiness.Waiting:
	}
	return ObjectStatus{Status: NotReady, Reason: v.Describe()}
}

// judgeRemovedJob returns the end of a Job that its TTL has removed, or "".
func judgeRemovedJob(e state.Entry, live *unstructured.Unstructured) readiness.JobEnd {
	if live != nil && live.GetDeletionTimestamp() == nil { // its body needn't be decoded
		return ""
	}
	return plan.JudgeRemovedJob(e, e.LastApplied(), live)
}
