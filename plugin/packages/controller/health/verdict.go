package health

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Judge judges a Deployment or StatefulSet by the rules of the condition Scaled. Any other object is
// ready.
//
// These rules differ from readiness.Of on purpose: they are about the replicas that run now, not
// about the success of an apply. A paused rollout isn't ready, and old Pods of a StatefulSet don't
// matter if its update strategy keeps them.
func Judge(body map[string]any) readiness.Verdict {
	u := &unstructured.Unstructured{Object: body}
	if u.GetDeletionTimestamp() != nil {
		return readiness.Verdict{State: readiness.Waiting, Reason: "being deleted"}
	}
	var reason string
	switch u.GetKind() {
	case "Deployment":
		for _, c := range readiness.Conditions(body) {
			if c.Type == "Progressing" && c.Reason == "ProgressDeadlineExceeded" {
				return readiness.Verdict{State: readiness.Failed, Reason: c.Text()}
			}
		}
		reason = judgeDeployment(readNumbers(u))
	case "StatefulSet":
		reason = statefulSet(u, readNumbers(u))
	}
	if reason != "" {
		return readiness.Verdict{State: readiness.Waiting, Reason: reason}
	}
	return readiness.Verdict{State: readiness.Ready}
}

// numbers are the replica counts and generations of a workload.
type numbers struct {
	generation, observed                   int64
	wanted, all, updated, ready, available int64
	paused                                 bool
}

func readNumbers(u *unstructured.Unstructured) numbers {
	at := func(fields ...string) int64 {
		n, _, _ := unstructured.NestedInt64(u.Object, fields...)
		return n
	}
	n := numbers{
		generation: u.GetGeneration(),
		observed:   at("status", "observedGeneration"),
		wanted:     1,
		all:        at("status", "replicas"),
		updated:    at("status", "updatedReplicas"),
		ready:      at("status", "readyReplicas"),
		available:  at("status", "availableReplicas"),
	}
	wanted, ok, _ := unstructured.NestedInt64(u.Object, "spec", "replicas")
	if ok {
		n.wanted = wanted
	}
	n.paused, _, _ = unstructured.NestedBool(u.Object, "spec", "paused")
	return n
}

func judgeDeployment(n numbers) string {
	switch {
	case n.observed < n.generation:
		return fmt.Sprintf("its controller has observed generation %d of %d", n.observed, n.generation)
	case n.paused:
		return "the rollout is paused"
	case n.updated < n.wanted:
		return fmt.Sprintf("%d of %d replicas are up to date", n.updated, n.wanted)
	case n.all > n.updated:
		return fmt.Sprintf("%d old replicas are pending termination", n.all-n.updated)
	case n.available < n.wanted:
		return fmt.Sprintf("%d of %d replicas are available", n.available, n.wanted)
	default:
		return ""
	}
}

func statefulSet(u *unstructured.Unstructured, n numbers) string {
	current, _, _ := unstructured.NestedString(u.Object, "status", "currentRevision")
	update, _, _ := unstructured.NestedString(u.Object, "status", "updateRevision")
	onDelete, _, _ := unstructured.NestedString(u.Object, "spec", "updateStrategy", "type")
	partition, _, _ := unstructured.NestedInt64(u.Object, "spec", "updateStrategy", "rollingUpdate", "partition")
	switch {
	case n.observed < n.generation:
		return fmt.Sprintf("its controller has observed generation %d of %d", n.observed, n.generation)
	case n.ready < n.wanted:
		return fmt.Sprintf("%d of %d replicas are ready", n.ready, n.wanted)
	case onDelete == "OnDelete" || partition > 0:
		return "" // the update strategy keeps old replicas
	case update != "" && current != update && n.updated < n.wanted:
		return fmt.Sprintf("%d of %d replicas are up to date", n.updated, n.wanted)
	case update != "" && current != update:
		return "the rollout of the new revision is not complete"
	default:
		return ""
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
