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

// RestartScope says for which outdated values a run restarts workloads. Each includes the earlier ones.
type RestartScope int

// The values of RestartScope.
const (
	// NoRestarts is for callers that neither restart nor advise it, such as packages.
	NoRestarts RestartScope = iota
	// RestartsOff is the user's choice to restart nothing.
	RestartsOff
	// RestartsHarmless is the default. It covers the variables that the run changes, if all their readers can restart.
	RestartsHarmless
	// RestartsAll also covers mounted files, all workloads without a written PVC, and the changes of earlier runs.
	RestartsAll
	// RestartsForOutside also covers the ConfigMaps and Secrets that no record has.
	RestartsForOutside
)

// Restarts are the options of a caller about outdated values.
type Restarts struct {
	Scope RestartScope
	// HasFlag is set if the command has --restart-stale.
	HasFlag bool
}

// Restart says how the Pods of a workload get the values that they lack. The planner sets it.
type Restart struct {
	// Sources are the ConfigMaps and Secrets with those values. It may be empty if an earlier run has changed them.
	Sources []object.Ref
	// Count is the new value of RestartsAnnotation, and 0 removes it. It is nil if the rollout needs no other count.
	Count *int
	// Due is the count that the record notes until the Pods are replaced, or 0.
	Due int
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
		!AcceptsStale(body)
}

// AcceptsStale reports whether a workload, a ConfigMap or a Secret turns its restarts off.
func AcceptsStale(body map[string]any) bool {
	return slices.Contains(ListAccepted(body), failon.StaleConfigEffect)
}

// IsRollingOut reports whether a live workload may still have Pods of an earlier template.
func IsRollingOut(ref object.Ref, live map[string]any) bool {
	all := "replicas"
	updated := "updatedReplicas"
	if ref.GroupKind() == kinds.DaemonSet {
		all = "currentNumberScheduled"
		updated = "updatedNumberScheduled"
	}
	read := func(keys ...string) int64 {
		n, _ := object.Field(live, keys...).(int64)
		return n
	}
	observed := read("status", "observedGeneration")
	isUnseen := observed > 0 && observed < read("metadata", "generation")
	return kinds.FindWorkload(ref.GroupKind()).RollsOut && (isUnseen || read("status", updated) < read("status", all))
}

// AdviseRestart returns a further sentence about a workload that the plan doesn't restart, or "". pod is one of its Pods.
func (p *Plan) AdviseRestart(ref object.Ref, body map[string]any, pod object.Ref, isInRun bool) string {
	commands := spellRestart(p.Commands, ref, body, pod)
	switch {
	case commands == "" || p.Restarts.Scope == NoRestarts:
		return ""
	case p.Restarts.HasFlag && p.Restarts.Scope < RestartsAll && isInRun && CanRestart(ref, body):
		return ". To restart it, use --restart-stale, or: " + commands
	}
	return ". To restart it: " + commands
}

// spellRestart returns "" for a kind without rollouts.
func spellRestart(commands shell.Builder, ref object.Ref, body map[string]any, pod object.Ref) string {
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
