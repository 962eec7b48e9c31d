package health

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Judge returns the verdict of apply and status on a workload, for the condition Scaled. As in Deckhouse, a paused or
// terminating workload counts as under way.
func Judge(body map[string]any) readiness.Verdict {
	live := &unstructured.Unstructured{Object: body}
	switch {
	case live.GetDeletionTimestamp() != nil:
		return readiness.Verdict{State: readiness.Waiting, Reason: "being deleted"}
	case object.Field(body, "spec", "paused") == true:
		return readiness.Verdict{State: readiness.Waiting, Reason: "the rollout is paused"}
	default:
		return rules.Judge{}.Decide(live)
	}
}

// maxNames limits how many workloads a message names.
const maxNames = 5

// Sum derives the condition Scaled of an application from its workloads, by their names such as
// "Deployment demo/d8a-shop-web". The message names the failed workloads, or those that aren't ready if
// none has failed.
func Sum(workloads map[string]readiness.Verdict) status.Condition {
	if len(workloads) == 0 {
		return status.Unknown(status.Scaled, kinds.ReasonNoWorkloads, "the application has no Deployments or StatefulSets")
	}
	failed := describeWorkloads(workloads, readiness.Failed)
	if failed != "" {
		return status.False(status.Scaled, status.ReasonDegraded, failed)
	}
	waiting := describeWorkloads(workloads, readiness.Waiting)
	if waiting != "" {
		return status.False(status.Scaled, status.ReasonReconciling, waiting)
	}
	return status.True(status.Scaled)
}

// describeWorkloads names the workloads in a state with their reasons. It returns "" if no workload matches.
func describeWorkloads(workloads map[string]readiness.Verdict, state readiness.State) string {
	var named []string
	for name, v := range workloads {
		if v.State == state {
			named = append(named, name+": "+v.Reason)
		}
	}
	slices.Sort(named)
	return strings.Join(wording.Shorten(named, maxNames), "; ")
}
