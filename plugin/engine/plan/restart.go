package plan

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// RestartsAnnotation is in a Pod template. It counts the restarts for changed settings. A count, unlike a time, is the same
// in a saved plan and in its run.
const RestartsAnnotation = "tazuna.pepabo.com/restarts"

// Restart says why a workload gets a new RestartsAnnotation. The planner sets it.
type Restart struct {
	// Count is the new value. It is 0 for any other object.
	Count int
	// Sources are the changed ConfigMaps and Secrets. It is empty if an earlier run has changed them.
	Sources []object.Ref
}

// SupportsRestarts reports whether an object is a Deployment, a StatefulSet or a DaemonSet.
func SupportsRestarts(ref object.Ref) bool {
	return kinds.IsBuiltIn(ref.Group) && kinds.FindWorkload(ref.GroupKind()).RollsOut
}

// CanRestart reports whether --restart-stale may restart a workload. One that writes to a PVC is left to its user.
func CanRestart(ref object.Ref, body map[string]any) bool {
	return SupportsRestarts(ref) &&
		FollowsTemplate(body) &&
		len(kinds.ListWrittenClaims(ref, body)) == 0 &&
		!slices.Contains(ListAccepted(body), failon.StaleConfigEffect)
}

// SpellRestart returns the commands that restart a workload, or "" for a kind without rollouts. pod is one of its Pods.
func SpellRestart(commands shell.Builder, ref object.Ref, body map[string]any, pod object.Ref) string {
	rollout := func(verb string) string {
		return commands.Kubectl("rollout", verb, strings.ToLower(ref.Kind)+"/"+ref.Name, "-n", ref.Namespace)
	}
	switch {
	case !SupportsRestarts(ref):
		return ""
	case FollowsTemplate(body):
		return rollout("restart")
	case object.Field(body, "spec", "paused") == true:
		return rollout("resume") + " && " + rollout("restart")
	}
	return "delete one Pod after the other, as in " + commands.Kubectl("delete", "pod", pod.Name, "-n", pod.Namespace)
}
