package health

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

func body(t *testing.T, text string) map[string]any {
	t.Helper()
	data, err := yaml.YAMLToJSON([]byte(text))
	require.NoError(t, err)
	out, err := object.DecodeJSON(data)
	require.NoError(t, err)
	return out
}

func waiting(reason string) readiness.Verdict {
	return readiness.Verdict{State: readiness.Waiting, Reason: reason}
}

func failed(reason string) readiness.Verdict {
	return readiness.Verdict{State: readiness.Failed, Reason: reason}
}

func TestOf(t *testing.T) {
	ready := readiness.Verdict{State: readiness.Ready}
	const d, s = "kind: Deployment\nmetadata: {name: a, generation: 2}\n", "kind: StatefulSet\nmetadata: {name: a, generation: 2}\n"
	for name, test := range map[string]struct {
		text string
		want readiness.Verdict
	}{
		"healthy":       {d + "spec: {replicas: 2}\nstatus: {observedGeneration: 2, replicas: 2, updatedReplicas: 2, availableReplicas: 2}", ready},
		"one replica":   {d + "status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, availableReplicas: 1}", ready},
		"scaled to 0":   {d + "spec: {replicas: 0}\nstatus: {observedGeneration: 2}", ready},
		"deleting":      {"kind: Deployment\nmetadata: {name: a, deletionTimestamp: '2026-01-01T00:00:00Z'}", waiting("being deleted")},
		"deadline":      {d + "status: {observedGeneration: 2, conditions: [{type: Progressing, status: 'False', reason: ProgressDeadlineExceeded, message: timed out}]}", failed("ProgressDeadlineExceeded: timed out")},
		"not observed":  {d + "status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: 1}", waiting("its controller has observed generation 1 of 2")},
		"paused":        {d + "spec: {paused: true}\nstatus: {observedGeneration: 2}", waiting("the rollout is paused")},
		"rolling":       {d + "spec: {replicas: 3}\nstatus: {observedGeneration: 2, replicas: 3, updatedReplicas: 1, availableReplicas: 3}", waiting("1 of 3 replicas are up to date")},
		"old Pods":      {d + "spec: {replicas: 2}\nstatus: {observedGeneration: 2, replicas: 3, updatedReplicas: 2, availableReplicas: 2}", waiting("1 old replicas are pending termination")},
		"not available": {d + "spec: {replicas: 2}\nstatus: {observedGeneration: 2, replicas: 2, updatedReplicas: 2, availableReplicas: 1}", waiting("1 of 2 replicas are available")},

		"set: healthy":      {s + "spec: {replicas: 2}\nstatus: {observedGeneration: 2, readyReplicas: 2, updatedReplicas: 2, currentRevision: a, updateRevision: a}", ready},
		"set: not observed": {s + "status: {observedGeneration: 1}", waiting("its controller has observed generation 1 of 2")},
		"set: not ready":    {s + "spec: {replicas: 2}\nstatus: {observedGeneration: 2, readyReplicas: 1}", waiting("1 of 2 replicas are ready")},
		"set: rolling":      {s + "spec: {replicas: 2}\nstatus: {observedGeneration: 2, readyReplicas: 2, updatedReplicas: 1, currentRevision: a, updateRevision: b}", waiting("1 of 2 replicas are up to date")},
		"set: revision":     {s + "spec: {replicas: 2}\nstatus: {observedGeneration: 2, readyReplicas: 2, updatedReplicas: 2, currentRevision: a, updateRevision: b}", waiting("the rollout of the new revision is not complete")},
		"set: on delete":    {s + "spec: {replicas: 2, updateStrategy: {type: OnDelete}}\nstatus: {observedGeneration: 2, readyReplicas: 2, currentRevision: a, updateRevision: b}", ready},
		"another kind":      {"kind: ConfigMap\nmetadata: {name: a}", ready},
	} {
		workload := body(t, test.text)
		assert.Equal(t, test.want, Judge(workload), name)
		for _, path := range unneededFields() {
			unstructured.RemoveNestedField(workload, strings.Split(path, ".")...)
		}
		assert.Equal(t, test.want, Judge(workload), "%s, with only the stored fields", name)
	}
}

func TestSum(t *testing.T) {
	ready := readiness.Verdict{State: readiness.Ready}
	assert.Equal(t, status.Unknown(status.Scaled, "NoWorkloads", "the application has no Deployments or StatefulSets"), Sum(nil))
	assert.Equal(t, status.True(status.Scaled), Sum(map[string]readiness.Verdict{"Deployment a": ready}))
	mixed := map[string]readiness.Verdict{
		"Deployment a": ready, "Deployment b": failed("deadline"), "StatefulSet c": waiting("1 of 2"), "Deployment d": failed("deadline"),
	}
	assert.Equal(t, status.False(status.Scaled, "Degraded", "Deployment b: deadline; Deployment d: deadline"), Sum(mixed))
	got := Sum(map[string]readiness.Verdict{"a": waiting("x"), "b": waiting("x"), "c": waiting("x"), "d": waiting("x"), "e": waiting("x"), "f": waiting("x"), "g": waiting("x")})
	assert.Equal(t, "a: x; b: x; c: x; d: x; e: x; and 2 more", got.Message)
	assert.Equal(t, metav1.ConditionFalse, got.Status)
}
