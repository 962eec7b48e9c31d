package order

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const twoConfigMaps = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: x}}\n---\n" +
	"{apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: x}}\n---\n" +
	"apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: d, namespace: x}\n" +
	"spec: {template: {spec: {containers: [{name: c, envFrom: [{configMapRef: {name: b}}, {secretRef: {name: s, optional: true}}]}]}}}\n"

func TestLinked(t *testing.T) {
	objects := orderInput(t, twoConfigMaps)
	base, err := New(objects, nil)
	require.NoError(t, err)
	gate := len(base.Nodes)
	linked, err := base.WithLinks([]string{"a gate"}, []Link{
		{Later: gate, Edge: Edge{On: 2, Need: NeedReady, Hard: true}},
		{Later: 0, Edge: Edge{On: gate, Need: NeedReady, Hard: true}},
		{Later: 0, Edge: Edge{On: 0}}, // a link to itself is ignored
	})
	require.NoError(t, err)
	assert.Equal(t, []int{1, 2, 0}, linked.Sequence, "links override the built-in order of kinds")
	assert.Equal(t, "a gate", linked.Nodes[gate].Group)
	assert.Len(t, base.Nodes, gate, "the original graph is unchanged")

	_, err = base.WithLinks(nil, []Link{
		{Later: 0, Edge: Edge{On: 1, Hard: true, Why: "one"}}, {Later: 1, Edge: Edge{On: 0, Hard: true, Why: "two"}},
	})
	var cycle *CycleError
	require.ErrorAs(t, err, &cycle)
	assert.Len(t, cycle.Members, 2)
}

func TestPodNeeds(t *testing.T) {
	objects := orderInput(t, twoConfigMaps)
	assert.Equal(t, []object.Ref{{Kind: "ConfigMap", Namespace: "x", Name: "b"}}, PodNeeds(objects[2].Ref, objects[2].Body), "optional references don't count")
	assert.Nil(t, PodNeeds(objects[0].Ref, objects[0].Body))
}
