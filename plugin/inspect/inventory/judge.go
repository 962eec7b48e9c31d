package inventory

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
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
}

// Judge returns the status of an entry's object. It gives the judge the strategy of the live object.
func Judge(e state.Entry, f Found, judge rules.Judge) ObjectStatus {
	switch {
	case f.Err != nil:
		return ObjectStatus{Status: Unknown, Reason: f.Err.Error()}
	case (f.Object == nil || f.Object.GetDeletionTimestamp() != nil) && hasRun(e):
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

// hasRun reports whether a missing object was applied earlier and is of a kind that
// deletes itself.
func hasRun(e state.Entry) bool {
	body := e.LastApplied()
	return e.ContentHash != "" && body != nil && readiness.CleansUp(&unstructured.Unstructured{Object: body})
}
