package takeover

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// The new content and the new ownership are one request, which is valid for one version.
func TestPatchTakesOver(t *testing.T) {
	live := liveWith(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {theirs: x}}\ndata: {mine: '1', gone: '2'}",
		managerEntry(t, "kubectl-client-side-apply", "Update", `{"f:data":{".":{},"f:mine":{},"f:gone":{}}}`),
		managerEntry(t, "operator", "Update", `{"f:metadata":{"f:labels":{"f:theirs":{}}}}`))
	send := fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {mine: '3'}")
	u := Update{
		Ownership: ownershipOf(t, live), Live: live, Desired: send, Send: send, Removed: []fieldpath.Path{fieldpath.MakePathOrDie("data", "gone")},
	}
	require.True(t, u.TakesOver())
	patch, err := u.NewPatch(u.Merge(), "v1")
	require.NoError(t, err)
	ours := `{"manager": "tazuna", "operation": "Apply", "apiVersion": "v1", "time": "2026-01-02T03:04:05Z", "fieldsType": "FieldsV1", "fieldsV1": {"f:data": {".": {}, "f:mine": {}}}}`
	theirs := `{"manager": "operator", "operation": "Update", "apiVersion": "v1", "time": "2026-01-02T03:04:05Z", "fieldsType": "FieldsV1", "fieldsV1": {"f:metadata":{"f:labels":{"f:theirs":{}}}}}`
	require.JSONEq(t, `[
		{"op": "add", "path": "/data", "value": {"mine": "3"}},
		{"op": "replace", "path": "/metadata/resourceVersion", "value": "7"},
		{"op": "add", "path": "/metadata/managedFields", "value": [`+ours+`, `+theirs+`]}]`, string(patch.Data))

	t.Run("the update that the server records is folded into it", func(t *testing.T) {
		written := &unstructured.Unstructured{Object: liveWith(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}",
			managerEntry(t, "tazuna", "Apply", `{"f:data":{".":{}}}`),
			managerEntry(t, "operator", "Update", `{"f:metadata":{"f:labels":{"f:theirs":{}}}}`),
			managerEntry(t, "tazuna", "Update", `{"f:data":{"f:mine":{}}}`))}
		data, err := OwnershipPatch(patch, written)
		require.NoError(t, err)
		require.JSONEq(t, `[
			{"op": "replace", "path": "/metadata/resourceVersion", "value": "7"},
			{"op": "add", "path": "/metadata/managedFields", "value": [`+theirs+`, `+ours+`]}]`, string(data))
		written.SetManagedFields(written.GetManagedFields()[:2])
		data, err = OwnershipPatch(patch, written)
		require.NoError(t, err)
		require.Nil(t, data, "nothing is left to do")
	})
}

// An outdated patch must fail with a conflict, not because a field is now missing.
func TestPatchRemovesFieldsThatMayBeMissing(t *testing.T) {
	data, err := replaceContent(map[string]any{"a/b": 1}, map[string]any{}).Encode()
	require.NoError(t, err)
	require.JSONEq(t, `[{"op": "add", "path": "/a~1b", "value": null}, {"op": "remove", "path": "/a~1b"}]`, string(data))
}

// The fields are those that the server records for an apply of the same body.
func TestOwnedBy(t *testing.T) {
	body := fixture.Thing(t, `metadata: {name: x, namespace: z, labels: {app: a}}
spec: {replicas: 1, selector: {app: a}, args: [x], finalizers: [b], ports: [{port: 80, name: http}], affinity: {}}`)
	raw, err := findOwnedFields(fixture.Schema(t), body).ToJSON()
	require.NoError(t, err)
	var got any
	require.NoError(t, json.Unmarshal(raw, &got))
	require.JSONEq(t, `{"f:metadata": {"f:labels": {"f:app": {}}}, "f:spec": {
		"f:affinity": {}, "f:args": {}, "f:replicas": {}, "f:selector": {}, "f:finalizers": {"v:\"b\"": {}},
		"f:ports": {"k:{\"port\":80,\"protocol\":\"TCP\"}": {".": {}, "f:name": {}, "f:port": {}}}}}`, string(raw))
}
