package readiness

import (
	"slices"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// podRule differs from kstatus in two cases: a Pod that has failed isn't ready, and a Pod
// without a node may still get one.
func podRule(live *unstructured.Unstructured) Verdict {
	if podPhase(live) == "Failed" {
		return failed("the Pod has failed").withTrouble(live)
	}
	result, err := status.Compute(live)
	if err != nil {
		return waiting("its phase is not known")
	}
	switch {
	case result.Status == status.CurrentStatus:
		return Verdict{State: Ready}
	case result.Status == status.FailedStatus && FindCondition(live.Object, "PodScheduled").Status != "False":
		return failed(result.Message).withTrouble(live)
	default:
		return waiting(result.Message).withTrouble(live)
	}
}

// withTrouble adds the trouble of a bare Pod to the reason.
func (v Verdict) withTrouble(live *unstructured.Unstructured) Verdict {
	trouble := describeTrouble(live)
	if trouble != "" {
		v.OwnReason = v.Reason
		v.Reason += ": " + trouble
	}
	return v
}

// IsTroubledPod reports whether an object is a bare Pod with more trouble than an ordinary start has.
func IsTroubledPod(live *unstructured.Unstructured) bool { return describeTrouble(live) != "" }

func describeTrouble(live *unstructured.Unstructured) string {
	if !isBarePod(live) {
		return ""
	}
	t := JudgePod(Pod{Unstructured: live})
	if t.Reason != "" && !t.IsOrdinary() {
		return t.Reason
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
	if !isBarePod(live) {
		return Verdict{}, false
	}
	phase := podPhase(live)
	switch phase {
	case "Succeeded":
		return Verdict{State: Ready}, true
	case "Failed":
		return failed("the Pod has failed").withTrouble(live), true
	default:
		return waiting("the Pod has not succeeded yet").withTrouble(live), true
	}
}

// NewImagesRun is a rule for a Pod whose images a write may have changed. The kubelet reports the Pod
// as ready until the old container has stopped, and only then pulls the new image. The status alone
// can't show that, because it may name any tag of an image. before is the Pod before the write.
func NewImagesRun(before map[string]any) Rule {
	return func(live *unstructured.Unstructured) (Verdict, bool) {
		if !isBarePod(live) {
			return Verdict{}, false
		}
		old := listContainers(readPod(&unstructured.Unstructured{Object: before}))
		for _, c := range listContainers(readPod(live)) {
			hasOldImage := func(was container) bool {
				return was.Name == c.Name &&
					was.spec.Image != c.spec.Image &&
					was.ContainerID == c.ContainerID &&
					was.Image == c.Image
			}
			switch {
			case !slices.ContainsFunc(old, hasOldImage):
			case c.State.Running != nil:
				return waiting(c.role + " " + c.Name + " still runs its old image"), true
			case c.waitingReason() == "CrashLoopBackOff": // the kubelet has stopped the old container, see withFailedPull
				return waiting(c.role + " " + c.Name + " hasn't started its new image"), true
			}
		}
		return Verdict{}, false
	}
}

// IsPodReady reports whether a live Pod has the condition Ready.
func IsPodReady(pod map[string]any) bool { return FindCondition(pod, "Ready").Status == "True" }
