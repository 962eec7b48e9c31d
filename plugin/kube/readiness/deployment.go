package readiness

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

func deploymentKind() schema.GroupKind { return kinds.Deployment }

// deploymentRule adds to kstatus why Pods can't be created, and whether the Deployment is
// paused.
func deploymentRule(live *unstructured.Unstructured) Verdict {
	paused, _, _ := unstructured.NestedBool(live.Object, "spec", "paused")
	if paused && describeUnobserved(live) == "" {
		return pausedRule(live)
	}
	verdict := byKstatus(live)
	// kstatus calls old Pods "pending termination", also if they stay because the new ones crash.
	old := counts(live)("replicas") - counts(live)("updatedReplicas")
	if old > 0 && strings.HasPrefix(verdict.Reason, "Pending termination") {
		verdict.Reason = wording.Count(int(old), "old Pod") + " not replaced yet"
	}
	if c := FindCondition(live.Object, "ReplicaFailure"); verdict.State == Waiting && c.Status == "True" {
		verdict.Reason += "; " + c.Text()
	}
	if c := FindCondition(live.Object, "Progressing"); verdict.State == Failed && c.Status == "False" {
		verdict.Reason = c.Text()
	}
	return verdict
}

// pausedRule judges a paused Deployment by its Pods alone, as kubectl rollout status does. Its
// condition Progressing is meaningless.
func pausedRule(live *unstructured.Unstructured) Verdict {
	count := counts(live)
	replicas := int64(readReplicas(live))
	existing := count("replicas")
	updated := count("updatedReplicas")
	switch {
	case existing > updated, updated == 0 && replicas > 0:
		return Verdict{
			State:  Waiting,
			Held:   true,
			Reason: fmt.Sprintf("it is paused: %d of %d Pods have the new version", min(updated, replicas), replicas),
		}
	case updated != replicas:
		return waiting(fmt.Sprintf("Replicas: %d/%d", updated, replicas))
	case count("availableReplicas") < updated:
		return waiting(fmt.Sprintf("Available: %d/%d", count("availableReplicas"), updated))
	default:
		return Verdict{State: Ready}
	}
}

func readReplicas(live *unstructured.Unstructured) int {
	replicas, found, _ := unstructured.NestedInt64(live.Object, "spec", "replicas")
	if found {
		return int(replicas)
	}
	return 1
}

// MinimumAvailable is a rule that calls a Deployment ready before its rollout has ended: as soon as
// enough(spec.replicas) new Pods are available.
//
// The status doesn't say which of the available Pods are new. The rule counts all old Pods as
// available, so it never mistakes an old Pod for a new one.
func MinimumAvailable(enough func(replicas int) int) Rule {
	return func(live *unstructured.Unstructured) (Verdict, bool) {
		if live.GroupVersionKind().GroupKind() != deploymentKind() {
			return Verdict{}, false
		}
		verdict := deploymentRule(live)
		if verdict.State != Waiting || describeUnobserved(live) != "" {
			return verdict, true
		}
		replicas := readReplicas(live)
		count := counts(live)
		oldPods := max(0, count("replicas")-count("updatedReplicas"))
		available := max(0, count("availableReplicas")-oldPods)
		minimum := int64(enough(replicas))
		if available >= minimum {
			return Verdict{
				State: Ready,
				Note: fmt.Sprintf("%d of %d new Pods are available, which meets the minimum; the rollout continues",
					available, replicas),
			}, true
		}
		verdict.Reason += fmt.Sprintf("; %d of %d required new Pods are available", available, minimum)
		return verdict, true
	}
}
