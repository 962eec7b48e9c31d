package readiness

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// apiServiceRule reads the condition Available, which kstatus doesn't know.
func apiServiceRule(live *unstructured.Unstructured) Verdict {
	c := FindCondition(live.Object, "Available")
	if c.Status == "True" {
		return Verdict{State: Ready}
	}
	if c.Type == "" {
		return waiting("not looked at yet")
	}
	return waiting(c.Text())
}
