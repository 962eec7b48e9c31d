package health

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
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

func TestJudge(t *testing.T) {
	const d = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a, generation: 2}\n"
	const s = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: a, generation: 2}\n"
	const running = "status: {observedGeneration: 2, updatedReplicas: 1, readyReplicas: 1, conditions: [{type: Available, status: 'True'}], "
	for name, test := range map[string]struct {
		text string
		want readiness.State
	}{
		"healthy":        {d + running + "replicas: 1, availableReplicas: 1}", readiness.Ready},
		"paused":         {d + running + "replicas: 1, availableReplicas: 1}\nspec: {paused: true}", readiness.Waiting},
		"old Pods":       {d + running + "replicas: 2, availableReplicas: 1}", readiness.Waiting},
		"not available":  {d + running + "replicas: 1}", readiness.Waiting},
		"deleting":       {"kind: Deployment\nmetadata: {name: a, deletionTimestamp: '2026-01-01T00:00:00Z'}", readiness.Waiting},
		"deadline":       {d + "status: {observedGeneration: 2, conditions: [{type: Progressing, reason: ProgressDeadlineExceeded}]}", readiness.Failed},
		"old deadline":   {d + "status: {observedGeneration: 1, conditions: [{type: Progressing, reason: ProgressDeadlineExceeded}]}", readiness.Waiting},
		"set: healthy":   {s + running + "replicas: 1, currentReplicas: 1}", readiness.Ready},
		"set: revision":  {s + running + "replicas: 1, currentReplicas: 1, updateRevision: b}", readiness.Waiting},
		"set: on delete": {s + running + "replicas: 1, updateRevision: b}\nspec: {updateStrategy: {type: OnDelete}}", readiness.Ready},
	} {
		workload := body(t, test.text)
		assert.Equal(t, test.want, Judge(workload).State, name)
		for _, path := range unneededFields() {
			unstructured.RemoveNestedField(workload, strings.Split(path, ".")...)
		}
		assert.Equal(t, test.want, Judge(workload).State, "%s, with only the stored fields", name)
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
