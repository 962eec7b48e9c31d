package readiness

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// IsHalfway reports whether the rollout of a workload has a ready new Pod, and at least as many of them as old
// Pods. A status doesn't say which Pods are ready, so all old ones count as ready.
func IsHalfway(live *unstructured.Unstructured) bool {
	count := counts(live)
	all := count("replicas")
	updated := count("updatedReplicas")
	ready := count("readyReplicas")
	if live.GetKind() == kinds.DaemonSet.Kind {
		all = count("currentNumberScheduled")
		updated = count("updatedNumberScheduled")
		ready = count("numberReady")
	}
	old := all - updated
	return updated > 0 && readObservedGeneration(live) >= live.GetGeneration() && ready-old >= max(old, 1)
}
