package preflight

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestNamesOfRecordsAreReserved(t *testing.T) {
	yes := []object.Ref{
		{Kind: "ConfigMap", Namespace: "tazuna", Name: state.StateName("web")},
		{Kind: "ConfigMap", Namespace: "tazuna", Name: state.StateName("web") + ".1"},
		{Kind: "Secret", Namespace: "tazuna", Name: state.BodiesName("web")},
		{Kind: "Secret", Namespace: "tazuna", Name: state.HashKeyName},
		{Group: "coordination.k8s.io", Kind: "Lease", Namespace: "tazuna", Name: state.LockName("web")},
	}
	for _, ref := range yes {
		require.True(t, isReserved("", ref), "%s", ref)
		elsewhere := ref
		elsewhere.Namespace = "shop"
		require.False(t, isReserved("", elsewhere), "%s", elsewhere)
		require.True(t, isReserved("shop", elsewhere), "%s", elsewhere)
		stranger := ref
		stranger.Group = "demo.example"
		require.False(t, isReserved("", stranger), "%s", stranger)
	}
	require.False(t, isReserved("", object.Ref{Kind: "ConfigMap", Namespace: "tazuna", Name: "web"}))
	require.False(t, isReserved("", object.Ref{Kind: "Namespace", Name: "tazuna"}))
}

func TestReservedNameErrorHasFileAndLine(t *testing.T) {
	at := func(name string) object.Object {
		return object.Object{
			Body: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{
				"name": name, "namespace": state.Namespace,
			}},
			Origin: object.Origin{File: "a.yaml", Document: 2, Line: 7},
		}
	}
	require.NoError(t, RefuseReserved("", []builder.Result{{Objects: []object.Object{at("web")}}}))
	err := RefuseReserved("", []builder.Result{{Objects: []object.Object{at("web"), at(state.StateName("web"))}}})
	require.EqualError(t, err, "a.yaml: document 2, line 7: the name of ConfigMap tazuna/tazuna-state-web is reserved for this tool's records: choose another name or namespace")
}
