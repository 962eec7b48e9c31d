package plan

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestAdoptionOfAScaledStatefulSetLosesNoClaims(t *testing.T) {
	const head = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: x}, spec: {
  volumeClaimTemplates: [{metadata: {name: data}}], persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}`
	for op, want := range map[Op][]string{
		OpAdopt:   nil,
		OpReplace: {"data-db-1", "data-db-2"},
	} {
		live := fixture.Body(t, head+", replicas: 3}}")
		o := Object{Ref: object.RefOf(live), Op: op, Live: live, Request: Request{Send: fixture.Body(t, head+"}}")}}
		assert.Equal(t, want, o.NameLostClaims(), op)
	}
}

func TestPodsOfAnEarlierScaleDownLoseTheirClaimsWithThePolicy(t *testing.T) {
	const set = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: x}, status: {replicas: %d},
  spec: {replicas: 1, volumeClaimTemplates: [{metadata: {name: data}}], persistentVolumeClaimRetentionPolicy: {whenScaled: %s}}}`
	for name, test := range map[string]struct {
		pods   int
		policy string
		want   []string
	}{
		"a Pod still runs":      {pods: 2, policy: "Retain", want: []string{"data-db-1"}},
		"the Pod has ended":     {pods: 1, policy: "Retain"},
		"the policy was Delete": {pods: 2, policy: "Delete"},
	} {
		live := fixture.Body(t, fmt.Sprintf(set, test.pods, test.policy))
		o := Object{Ref: object.RefOf(live), Op: OpUpdate, Live: live, Request: Request{Send: fixture.Body(t, fmt.Sprintf(set, 0, "Delete"))}}
		o.Diff.FullAfter = o.Request.Send
		assert.Equal(t, test.want, o.NameLostClaims(), name)
	}
}

func TestAnUpdateWithoutDryRunKeepsTheItemsOfOthers(t *testing.T) {
	const head = "{apiVersion: v1, kind: Example, metadata: {name: a}, "
	item := func(name string, rest ...any) fieldpath.Path {
		return fieldpath.MakePathOrDie(append([]any{"env", fieldpath.KeyByFields("name", name)}, rest...)...)
	}
	o := Object{
		Op:      OpUpdate,
		Live:    fixture.Body(t, head+"args: [a, b], env: [{name: changed, value: a}, {name: removed}, {name: by-hand}]}"),
		Request: Request{Send: fixture.Body(t, head+"args: [b], env: [{name: changed, value: b}, {name: added}]}")},
		Differences: []Difference{
			{At: fieldpath.MakePathOrDie("args", 0)}, {At: item("changed", "value")}, {At: item("added")}, {At: item("removed")},
		},
	}
	assert.Equal(t, fixture.Body(t, head+"args: [b], env: [{name: changed, value: b}, {name: by-hand}, {name: added}]}"), o.PredictResult())
}
