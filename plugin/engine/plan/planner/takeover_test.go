package planner

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// aged serves widgets at v1 only, and has one that was written at v1beta1.
type aged struct{ busyCluster }

func (a *aged) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	if version != "v1" {
		return cluster.Mapping{}, &cluster.ErrNoKind{GroupKind: gk, Version: version, Served: []string{"v1"}}
	}
	return cluster.Mapping{
		GVK: gk.WithVersion("v1"), Namespaced: true,
		GVR: schema.GroupVersionResource{Group: gk.Group, Version: "v1", Resource: "widgets"},
	}, nil
}

// Patch answers with the size that the test asks for.
func (a *aged) Patch(context.Context, cluster.Mapping, string, string, types.PatchType, []byte, cluster.WriteOptions) (*unstructured.Unstructured, error) {
	answer := a.live.DeepCopy()
	return answer, unstructured.SetNestedField(answer.Object, int64(2), "spec", "size")
}

const agedWidget = `
apiVersion: demo.example/v1
kind: Widget
metadata:
  name: old
  namespace: shop
  uid: u
  resourceVersion: "7"
  managedFields:
  - {manager: tazuna, operation: Apply, apiVersion: demo.example/v1beta1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:size": {}}}, time: "2026-01-01T00:00:00Z"}
  - {manager: tazuna, operation: Apply, apiVersion: demo.example/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:other": {}}}, time: "2026-01-02T00:00:00Z"}
  - {manager: operator, operation: Update, apiVersion: demo.example/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:theirs": {}}}, time: "2026-01-02T00:00:00Z"}
spec: {size: 1, other: 1, theirs: 1}`

// Entries of an unserved version would make the server refuse every apply. They are migrated first,
// without loss.
func TestPlanMovesOwnersOfAnUnservedVersion(t *testing.T) {
	reader := &aged{}
	reader.live = &unstructured.Unstructured{Object: fixture.Body(t, agedWidget)}
	desired := object.Object{Body: fixture.Body(t, "apiVersion: demo.example/v1\nkind: Widget\nmetadata: {name: old, namespace: shop}\nspec: {size: 2, other: 1}")}
	got, err := Planner{Cluster: reader, Policy: ManifestPolicy()}.Plan(t.Context(), withRules(Input{
		Manifest: "m", Objects: []object.Object{desired}, Record: &state.Record{Manifest: "m"},
	}))
	require.NoError(t, err)
	require.Len(t, got.Objects, 1)
	o := got.Objects[0]
	require.Equal(t, plan.OpUpdate, o.Op, "%v", o.Err)
	require.Zero(t, reader.attempts, "the server refuses every server-side apply")
	require.Contains(t, o.Findings.Notes().Messages(), "its managedFields name demo.example/v1beta1, which is no longer served; they are moved to demo.example/v1")

	require.JSONEq(t, `[
		{"op": "add", "path": "/spec", "value": {"size": 2, "other": 1, "theirs": 1}},
		{"op": "replace", "path": "/metadata/resourceVersion", "value": "7"},
		{"op": "add", "path": "/metadata/managedFields", "value": [
			{"manager": "tazuna", "operation": "Apply", "apiVersion": "demo.example/v1", "fieldsType": "FieldsV1",
			 "time": "2026-01-02T00:00:00Z", "fieldsV1": {"f:spec": {".": {}, "f:other": {}, "f:size": {}}}},
			{"manager": "operator", "operation": "Update", "apiVersion": "demo.example/v1", "fieldsType": "FieldsV1",
			 "time": "2026-01-02T00:00:00Z", "fieldsV1": {"f:spec": {"f:theirs": {}}}}]}]`, string(o.Request.Patch.Data))
	require.Contains(t, string(parsedJSON(t, reader.live.Object)), "v1beta1", "the live object isn't modified")
}

func parsedJSON(t *testing.T, body map[string]any) []byte {
	t.Helper()
	data, err := json.Marshal(body)
	require.NoError(t, err)
	return data
}

func TestUntrackedObjectsAreMarked(t *testing.T) {
	byKubectl := managerEntry(t, "kubectl-client-side-apply", "Update", `{"f:data":{}}`)
	byOperator := managerEntry(t, "operator", "Apply", `{"f:data":{}}`)
	planned := func(record *state.Record, owners ...map[string]any) *plan.Object {
		reader := &busyCluster{live: &unstructured.Unstructured{Object: liveWith(t, shopConfig, owners...)}}
		in := Input{Manifest: "m", Objects: fixture.Objects(t, shopConfig), Record: record}
		got, err := Planner{Cluster: reader, Policy: ManifestPolicy()}.Plan(t.Context(), withRules(in))
		require.NoError(t, err)
		return got.Objects[0]
	}
	require.Equal(t, []string{"kubectl-client-side-apply"}, planned(recordOf(), byKubectl, byOperator).Ownership.FormerManagers)
	require.Empty(t, planned(recordOf(), byOperator).Ownership.FormerManagers)
	require.True(t, planned(recordOf(), byOperator).Ownership.Untracked)
	require.False(t, planned(state.RecordOf("m", recordOf(object.RefOf(fixture.Body(t, shopConfig))).Entries), byOperator).Ownership.Untracked)
	require.False(t, planned(nil, byOperator).Ownership.Untracked, "without a record, no object becomes tracked")
}
