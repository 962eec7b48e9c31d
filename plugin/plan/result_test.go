package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"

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
		o := Object{Ref: object.RefOf(live), Op: op, Live: live, Send: fixture.Body(t, head+"}}")}
		assert.Equal(t, want, o.NameLostClaims(), op)
	}
}
