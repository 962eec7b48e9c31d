package readiness

import (
	"fmt"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// ByStatus judges an object by the conventions of kstatus alone.
func ByStatus(live *unstructured.Unstructured) Verdict {
	reason := staleCondition(live)
	if reason != "" {
		return waiting(reason)
	}
	return byKstatus(live)
}

// byKstatus asks kstatus. An object with a status that kstatus can't read counts as ready.
func byKstatus(live *unstructured.Unstructured) Verdict {
	result, err := status.Compute(live)
	if err != nil {
		return Verdict{State: Ready, Note: "its status has an unknown format, so its readiness isn't known"}
	}
	switch result.Status {
	case status.CurrentStatus:
		return Verdict{State: Ready}
	case status.FailedStatus:
		return failed(result.Message)
	case status.InProgressStatus, status.TerminatingStatus, status.NotFoundStatus, status.UnknownStatus:
		return waiting(result.Message)
	default:
		return waiting(string(result.Status))
	}
}

// observedFirst waits until the controller has seen the object. A count of zero in the
// status of a new object means nothing.
func observedFirst(live *unstructured.Unstructured) Verdict {
	reason := describeUnobserved(live)
	if reason != "" {
		return waiting(reason)
	}
	return byKstatus(live)
}

// describeUnobserved explains that the controller hasn't seen the current generation; empty if it has.
func describeUnobserved(live *unstructured.Unstructured) string {
	seen, found, err := unstructured.NestedInt64(live.Object, "status", "observedGeneration")
	switch {
	case err != nil || !found:
		return "its controller has not seen it yet"
	case seen < live.GetGeneration():
		return fmt.Sprintf("its controller has seen generation %d of %d", seen, live.GetGeneration())
	default:
		return ""
	}
}

// staleCondition explains that the condition Ready belongs to an older generation.
func staleCondition(live *unstructured.Unstructured) string {
	for _, c := range Conditions(live.Object) {
		if c.Type == "Ready" && c.ObservedGeneration > 0 && c.ObservedGeneration < live.GetGeneration() {
			return fmt.Sprintf("condition Ready refers to generation %d of %d",
				c.ObservedGeneration, live.GetGeneration())
		}
	}
	return ""
}

// counts returns a reader for the numbers in the status of a workload.
func counts(live *unstructured.Unstructured) func(field string) int64 {
	return func(field string) int64 {
		n, _, _ := unstructured.NestedInt64(live.Object, "status", field)
		return n
	}
}
