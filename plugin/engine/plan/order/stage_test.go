package order

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// staged orders objects named after their manifests. For example, a1 is in manifest a.
func staged(t *testing.T, objects []*Object, stages ...Stage) ([]string, error) {
	t.Helper()
	for _, o := range objects {
		o.Manifest = o.Ref.Name[:1]
	}
	g, err := New(objects, nil)
	require.NoError(t, err)
	g, err = g.WithStages(stages)
	var names []string
	for _, i := range g.Sequence {
		names = append(names, objects[i].Ref.Name)
	}
	return names, err
}

const stagedInput = `
{apiVersion: v1, kind: ConfigMap, metadata: {name: a1, namespace: x}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: a2, namespace: x}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: b1, namespace: x}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: c1, namespace: x}}
`

func TestStaged(t *testing.T) {
	t.Run("no dependencies", func(t *testing.T) {
		got, err := staged(t, orderInput(t, stagedInput), Stage{Manifest: "a"}, Stage{Manifest: "b"})
		require.NoError(t, err)
		assert.Equal(t, []string{"a1", "a2", "b1", "c1"}, got)
	})
	t.Run("a chain against the order of the file", func(t *testing.T) {
		got, err := staged(t, orderInput(t, stagedInput),
			Stage{Manifest: "a", After: []string{"b"}}, Stage{Manifest: "b", After: []string{"c"}}, Stage{Manifest: "c"})
		require.NoError(t, err)
		assert.Equal(t, []string{"c1", "b1", "a1", "a2"}, got)
	})
	t.Run("an empty manifest passes on its dependencies", func(t *testing.T) {
		got, err := staged(t, orderInput(t, stagedInput),
			Stage{Manifest: "a", After: []string{"e"}}, Stage{Manifest: "e", After: []string{"b"}}, Stage{Manifest: "b"})
		require.NoError(t, err)
		assert.Equal(t, []string{"b1", "c1", "a1", "a2"}, got)
	})
	t.Run("a manifest outside the run counts as done", func(t *testing.T) {
		got, err := staged(t, orderInput(t, stagedInput), Stage{Manifest: "a", After: []string{"z"}})
		require.NoError(t, err)
		assert.Len(t, got, 4)
	})
	t.Run("deletions come last, in reverse order", func(t *testing.T) {
		objects := append(orderDeletions(t, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: a3, namespace: x}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: b3, namespace: x}}
`), orderInput(t, stagedInput)...)
		got, err := staged(t, objects, Stage{Manifest: "a", After: []string{"b"}, Behind: true}, Stage{Manifest: "b"})
		require.NoError(t, err)
		assert.Equal(t, []string{"b1", "c1", "a1", "a2", "a3", "b3"}, got)
	})
}

// Configuration comes before the workloads of its namespace, unless the order of the
// manifests contradicts it.
func TestStagedOverridesPreferredOrder(t *testing.T) {
	got, err := staged(t, orderInput(t, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: b1, namespace: x}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: a1, namespace: x}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: c1, namespace: x}}
`), Stage{Manifest: "b", After: []string{"a"}}, Stage{Manifest: "a"}, Stage{Manifest: "c"})
	require.NoError(t, err)
	assert.Less(t, slices.Index(got, "a1"), slices.Index(got, "b1"))
}

// A manifest can't depend on another manifest that needs one of its objects.
func TestStagedRefusesCycles(t *testing.T) {
	_, err := staged(t, orderInput(t, `
{apiVersion: v1, kind: Namespace, metadata: {name: a}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: b1, namespace: a}}
`), Stage{Manifest: "a", After: []string{"b"}}, Stage{Manifest: "b"})
	var cycle *CycleError
	require.ErrorAs(t, err, &cycle)
	assert.Contains(t, err.Error(), `
  Namespace a waits for the start of manifest "a": the start of its manifest
  the start of manifest "a" waits for manifest "b": its dependsOn
  manifest "b" waits for ConfigMap a/b1: an object of manifest b
  ConfigMap a/b1 waits for Namespace a: its namespace`)
}

func TestStagedGates(t *testing.T) {
	objects := orderInput(t, stagedInput)
	for _, o := range objects {
		o.Manifest = o.Ref.Name[:1]
	}
	g, err := New(objects, nil)
	require.NoError(t, err)
	g, err = g.WithStages([]Stage{{Manifest: "a", Before: true, Behind: true}, {Manifest: "b"}})
	require.NoError(t, err)
	var groups []string
	for _, n := range g.Nodes {
		if n.Object < 0 {
			groups = append(groups, n.Group)
		}
	}
	assert.Subset(t, groups, []string{GateBefore("a"), GateBehind("a")})
	assert.NotContains(t, groups, GateBehind("b"), "a manifest without dependents adds no nodes")
}

// Hooks around a deletion run while their Namespace exists, also if another manifest has it.
func TestNamespacesOutliveTheHooksThatNeedThem(t *testing.T) {
	objects := orderDeletions(t, `
{apiVersion: v1, kind: Namespace, metadata: {name: a}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: a1, namespace: a}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: b1, namespace: x}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: c1, namespace: x}}
`)
	for _, o := range objects {
		o.Manifest = o.Ref.Name[:1]
	}
	g, err := New(objects, nil)
	require.NoError(t, err)
	inA := []string{"a"}
	g, err = g.WithStages([]Stage{
		{Manifest: "a", Deletion: true, Namespaces: inA, After: []string{"c"}},
		{Manifest: "b", Deletion: true, Namespaces: inA},
		{Manifest: "c"},
	})
	require.NoError(t, err)
	node := map[string]int{}
	for i, n := range g.Nodes {
		if node[n.Group] = i; n.Object >= 0 {
			node[objects[n.Object].Ref.Name] = i
		}
	}
	waits := func(later, earlier string) {
		t.Helper()
		assert.True(t, reaches(g, node[later], node[earlier]), "%s starts after %s", later, earlier)
	}
	waits("a1", GateDeletion("a"))
	waits(GateDeleted("a"), "a1")
	waits("a", GateDeleted("a"))
	waits("c1", "a")
	waits("a", GateDeleted("b"))
}

// reaches reports whether a node waits for another one, directly or not.
func reaches(g Graph, later, earlier int) bool {
	return slices.ContainsFunc(g.Nodes[later].After, func(e Edge) bool { return e.On == earlier || reaches(g, e.On, earlier) })
}
