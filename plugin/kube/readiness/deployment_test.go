package readiness

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestDeploymentIsReadyWithMinimumAvailable(t *testing.T) {
	const head = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: x, generation: 2}, spec: {replicas: 10}, status: "
	note := func(text string) Verdict { return Verdict{State: Ready, Note: text} }
	tests := map[string]struct {
		status string
		want   Verdict
	}{
		"enough new Pods":                   {"{observedGeneration: 2, replicas: 13, updatedReplicas: 5, availableReplicas: 11}", note("3 of 10 new Pods are available, which meets the minimum; the rollout continues")},
		"more Pods than necessary":          {"{observedGeneration: 2, replicas: 10, updatedReplicas: 10, availableReplicas: 9}", note("9 of 10 new Pods are available, which meets the minimum; the rollout continues")},
		"only old Pods are available":       {"{observedGeneration: 2, replicas: 13, updatedReplicas: 3, availableReplicas: 10}", Verdict{State: Waiting, Reason: "Updated: 3/10; 0 of 3 required new Pods are available"}},
		"old Pods may be unavailable":       {"{observedGeneration: 2, replicas: 12, updatedReplicas: 4, availableReplicas: 10}", Verdict{State: Waiting, Reason: "Updated: 4/10; 2 of 3 required new Pods are available"}},
		"status of the previous generation": {"{observedGeneration: 1, replicas: 10, updatedReplicas: 10, availableReplicas: 10}", waiting("Deployment generation is 2, but latest observed generation is 1")},
		"no status":                         {"{}", waiting("Replicas: 0/10")},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := Of(live(t, head+test.status+"}"), MinimumAvailable(func(int) int { return 3 }))
			assert.Equal(t, test.want, got)
		})
	}
}
