package readiness

import (
	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// podRule differs from kstatus in two cases: a Pod that has failed isn't ready, and a Pod
// without a node may still get one.
func podRule(live *unstructured.Unstructured) Verdict {
	if podPhase(live) == "Failed" {
		return failed("the Pod has failed" + troubleSuffix(live))
	}
	result, err := status.Compute(live)
	if err != nil {
		return waiting("its phase is not known")
	}
	switch {
	case result.Status == status.CurrentStatus:
		return Verdict{State: Ready}
	case result.Status == status.FailedStatus && conditionOf(live.Object, "PodScheduled").Status != "False":
		return failed(result.Message + troubleSuffix(live))
	default:
		return waiting(result.Message + troubleSuffix(live))
	}
}

func troubleSuffix(live *unstructured.Unstructured) string {
	if t := TroubleOf(live); t.Reason != "" {
		return ": " + t.Reason
	}
	return ""
}

func podPhase(live *unstructured.Unstructured) string {
	phase, _, _ := unstructured.NestedString(live.Object, "status", "phase")
	return phase
}

// PodHasRun is a rule for Pods that run to completion, such as hooks of charts. They are only ready
// when they have succeeded.
func PodHasRun(live *unstructured.Unstructured) (Verdict, bool) {
	if live.GroupVersionKind().GroupKind() != (schema.GroupKind{Kind: "Pod"}) {
		return Verdict{}, false
	}
	switch phase := podPhase(live); phase {
	case "Succeeded":
		return Verdict{State: Ready}, true
	case "Failed":
		return failed("the Pod has failed" + troubleSuffix(live)), true
	default:
		return waiting("the Pod has not succeeded yet" + troubleSuffix(live)), true
	}
}
