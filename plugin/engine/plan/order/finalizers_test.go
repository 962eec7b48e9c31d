package order

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestControllerOutlivesTheObjectsWithItsFinalizers(t *testing.T) {
	const input = `
{apiVersion: apps/v1, kind: Deployment, metadata: {name: controller, namespace: x}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: role}, rules: [{apiGroups: [a.example], verbs: [patch]}]}
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: boxes.a.example}, spec: {group: a.example, names: {kind: Box}}}
---
{apiVersion: a.example/v1, kind: Box, metadata: {name: box, namespace: x, finalizers: [a.example/clean]}}`
	const controller, role, crd, box = 0, 1, 2, 3
	for _, manifests := range []string{"aaaa", "aaab", "bbac"} {
		for _, c := range []struct{ hasUntracked, isRefused bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
			objects := orderInput(t, input)
			for i, o := range objects {
				o.Manifest = manifests[i : i+1]
				o.IsRemovedFromFiles = true
				o.Deleted = i != crd || !c.isRefused
			}
			objects[crd].HasFinalizedObjects = c.hasUntracked
			g, err := New(objects, nil)
			require.NoError(t, err)
			g, err = g.WithStages([]Stage{{Manifest: "a"}, {Manifest: "b", After: []string{"a"}}, {Manifest: "c", After: []string{"b"}}}, GateTests)
			require.NoError(t, err, "%s %+v", manifests, c)
			for _, part := range []int{controller, role} {
				assert.True(t, reaches(g, part, box), "%s %+v", manifests, c)
				assert.Equal(t, c.hasUntracked, reaches(g, part, crd), "%s %+v", manifests, c)
			}
		}
	}
}
