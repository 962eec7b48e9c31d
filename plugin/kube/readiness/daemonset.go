package readiness

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// daemonSetRule accepts old Pods if the update strategy is OnDelete, since no controller
// replaces them. kstatus waits for new ones.
func daemonSetRule(live *unstructured.Unstructured) Verdict {
	if !onDelete(live) {
		return byKstatus(live)
	}
	reason := describeUnobserved(live)
	if reason != "" {
		return waiting(reason)
	}
	count := counts(live)
	desired := count("desiredNumberScheduled")
	current := count("currentNumberScheduled")
	ready := min(count("numberReady"), count("numberAvailable"))
	switch {
	case current < desired:
		return waiting(fmt.Sprintf("%d of %d Pods scheduled", current, desired))
	case ready < desired:
		return waiting(fmt.Sprintf("%d of %d Pods ready", ready, desired))
	}
	return readyOnDelete(desired - count("updatedNumberScheduled"))
}

// onDelete reports whether Pods of a DaemonSet or StatefulSet are only replaced after a
// user has deleted them.
func onDelete(live *unstructured.Unstructured) bool {
	strategy, _, _ := unstructured.NestedString(live.Object, "spec", "updateStrategy", "type")
	return strategy == "OnDelete"
}

// readyOnDelete adds a note about Pods of an older version.
func readyOnDelete(old int64) Verdict {
	verdict := Verdict{State: Ready}
	if old > 0 {
		verdict.Note = fmt.Sprintf("its update strategy is OnDelete: %d Pods keep an older version until they are deleted", old)
	}
	return verdict
}
