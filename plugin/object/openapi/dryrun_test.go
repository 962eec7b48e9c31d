package openapi

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// An update may only be sent as a dry-run if the server documents that. The reduced
// copy on disk keeps this information.
func TestDryRunKinds(t *testing.T) {
	const document = `{
		"paths": {
			"/apis/g/v1/a/{name}": {"put": {"x-kubernetes-group-version-kind": {"group": "g", "version": "v1", "kind": "A"}, "parameters": [{"name": "dryRun"}, {"name": "fieldManager"}]}},
			"/apis/g/v1/b/{name}": {"put": {"x-kubernetes-group-version-kind": {"group": "g", "version": "v1", "kind": "B"}}, "parameters": [{"name": "dryRun"}]},
			"/apis/g/v1/c/{name}": {"put": {"x-kubernetes-group-version-kind": {"group": "g", "version": "v1", "kind": "C"}, "parameters": [{"name": "pretty"}]}},
			"/apis/g/v1/d/{name}": {"put": {"x-kubernetes-group-version-kind": {"group": "g", "version": "v1", "kind": "D"}, "parameters": [{"name": "dryRun"}]}},
			"/apis/g/v1/d/{name}/status": {"put": {"x-kubernetes-group-version-kind": {"group": "g", "version": "v1", "kind": "D"}}},
			"/apis/g/v1/e/{name}": {"patch": {"x-kubernetes-group-version-kind": {"group": "g", "version": "v1", "kind": "E"}, "parameters": [{"name": "dryRun"}]}},
			"/apis/g/v1/": {"get": {}}
		},
		"components": {"schemas": {}}
	}`
	want := []groupVersionKind{{"g", "v1", "A"}, {"g", "v1", "B"}}
	doc, err := Parse([]byte(document))
	require.NoError(t, err)
	require.Equal(t, want, doc.dryRunKinds)
	reduced, err := doc.Reduce()
	require.NoError(t, err)
	again, err := Parse(reduced)
	require.NoError(t, err)
	require.Equal(t, want, again.dryRunKinds)
}
