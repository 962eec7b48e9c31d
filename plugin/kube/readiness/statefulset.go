package readiness

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// statefulSetRule waits for all Pods even if the update strategy is OnDelete. kstatus then checks
// nothing.
func statefulSetRule(live *unstructured.Unstructured) Verdict {
	if !onDelete(live) {
		return observedFirst(live)
	}
	reason := describeUnobserved(live)
	if reason != "" {
		return waiting(reason)
	}
	count := counts(live)
	replicas, found, _ := unstructured.NestedInt64(live.Object, "spec", "replicas")
	if !found {
		replicas = 1
	}
	existing := count("replicas")
	ready := count("readyReplicas")
	switch {
	case existing != replicas:
		return waiting(fmt.Sprintf("%d of %d Pods created", existing, replicas))
	case ready < replicas:
		return waiting(fmt.Sprintf("%d of %d Pods ready", ready, replicas))
	}
	return readyOnDelete(replicas - count("updatedReplicas"))
}
