package readiness

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// claimRule waits until a claim is bound, but nothing else waits for that. Pods that use the claim
// wait by themselves. Its provisioner may be installed later in the same run.
func claimRule(live *unstructured.Unstructured) Verdict {
	phase, _, _ := unstructured.NestedString(live.Object, "status", "phase")
	if phase == "Lost" {
		return failed("its volume no longer exists")
	}
	verdict := byKstatus(live)
	verdict.Unblock = verdict.State == Waiting
	return verdict
}
