package order

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Manifest b depends on a, and d on b. c is independent.
const apart = `
{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: x}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: z}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: b2, namespace: z}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: c, namespace: z}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: c2, namespace: z}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: z}}
`

func TestIndependentManifestsDoNotWaitForEachOther(t *testing.T) {
	objects := orderInput(t, apart)
	for _, o := range objects {
		o.Manifest = o.Ref.Name[:1]
	}
	g, err := New(objects, defaultRules(t))
	require.NoError(t, err)
	g, err = g.WithStages([]Stage{{Manifest: "a"}, {Manifest: "b", After: []string{"a"}}, {Manifest: "c"}, {Manifest: "d", After: []string{"b"}}})
	require.NoError(t, err)
	const a, b, b2, c, c2, d = 0, 1, 2, 3, 4, 5
	assert.False(t, g.reaches(c, a), "c is independent")
	assert.True(t, g.reaches(b, a))
	assert.True(t, g.reaches(d, b))
	assert.True(t, g.reaches(c, c2), "ConfigMaps come before Deployments")
	assert.True(t, g.reaches(b2, b), "ConfigMaps come first in each manifest")
	assert.True(t, g.reaches(b2, c2), "ConfigMaps of manifests with fewer dependencies come first too")
}

// A change rule makes a ConfigMap wait for a Job. Deployments that don't use it don't wait.
func TestObjectsDoNotWaitForTheChangeRulesOfOthers(t *testing.T) {
	objects := orderInput(t, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: late, namespace: z, annotations: {kapp.k14s.io/change-rule: upsert after upserting demo.example/job}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: x, annotations: {kapp.k14s.io/change-group: demo.example/job}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: free, namespace: z}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: user, namespace: z}, spec: {template: {spec: {volumes: [{configMap: {name: late}}]}}}}
`)
	g, err := New(objects, defaultRules(t))
	require.NoError(t, err)
	g, err = g.WithStages(nil)
	require.NoError(t, err)
	assert.True(t, g.reaches(0, 1))
	assert.False(t, g.reaches(2, 1))
	assert.True(t, g.reaches(3, 1))
}

// A long chain of manifests costs a few edges for each object, not one for each manifest.
func TestKeepingApartIsCheap(t *testing.T) {
	var text strings.Builder
	var stages []Stage
	for m := range 60 {
		stages = append(stages, Stage{Manifest: fmt.Sprint("m", m)})
		if m > 0 {
			stages[m].After = []string{fmt.Sprint("m", m-1)}
		}
		for i := range 10 {
			fmt.Fprintf(&text, "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: m%d-%d, namespace: x}}\n", m, i)
			fmt.Fprintf(&text, "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: m%d-%d, namespace: x}}\n", m, i)
		}
	}
	objects := orderInput(t, text.String())
	for _, o := range objects {
		o.Manifest, _, _ = strings.Cut(o.Ref.Name, "-")
	}
	g, err := New(objects, defaultRules(t))
	require.NoError(t, err)
	g, err = g.WithStages(stages)
	require.NoError(t, err)
	edges := 0
	for _, n := range g.Nodes {
		edges += len(n.After)
	}
	assert.Less(t, edges, 25*len(objects))
}
