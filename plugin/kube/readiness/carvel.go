package readiness

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// carvelRule reads the conditions of kapp-controller, which has no condition Ready.
func carvelRule(live *unstructured.Unstructured) Verdict {
	reason := describeUnobserved(live)
	if reason != "" {
		return waiting(reason)
	}
	for _, conditionType := range []string{"ReconcileFailed", "DeleteFailed"} {
		c := FindCondition(live.Object, conditionType)
		if c.Status == "True" {
			text, _, _ := unstructured.NestedString(live.Object, "status", "usefulErrorMessage")
			if text != "" {
				return failed(text)
			}
			return failed(conditionType + ": " + c.Text())
		}
	}
	if FindCondition(live.Object, "ReconcileSucceeded").Status == "True" {
		return Verdict{State: Ready}
	}
	return waiting("it is being reconciled")
}
