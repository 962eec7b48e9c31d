package inventory

import (
	"strings"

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

// Judge returns the status of an entry's object and the reason. The user's wait rules
// take precedence over the rules that apply uses.
func Judge(e state.Entry, f Found, wait []rules.WaitRule) (status, reason string) {
	switch {
	case f.Err != nil:
		return Unknown, f.Err.Error()
	case (f.Object == nil || f.Object.GetDeletionTimestamp() != nil) && hasRun(e):
		return Ready, "finished, and deleted after its TTL"
	case f.Object == nil:
		return Missing, ""
	}
	strategy, err := rules.StrategyOf(f.Object.Object)
	if err != nil {
		return Unknown, err.Error()
	}
	v := readiness.Of(f.Object, rules.ReadinessRules(strategy, wait)...)
	switch v.State {
	case readiness.Ready:
		return Ready, v.Note
	case readiness.Failed:
		return NotReady, failedPrefix + v.Reason
	case readiness.Waiting:
	}
	return NotReady, v.Reason
}

const failedPrefix = "failed: "

// HasFailed reports whether a reason of Judge says that waiting won't help.
func HasFailed(reason string) bool { return strings.HasPrefix(reason, failedPrefix) }

// hasRun reports whether a missing object was applied earlier and is of a kind that
// deletes itself.
func hasRun(e state.Entry) bool {
	body := e.LastApplied()
	return e.ContentHash != "" && body != nil && readiness.CleansUp(&unstructured.Unstructured{Object: body})
}
