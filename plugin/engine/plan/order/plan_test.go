package order

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// A refused deletion isn't a desired object. It is ordered and counted with the deletions.
func TestRefusedDeletionsCountAsDeletions(t *testing.T) {
	crd := fixture.Body(t, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a.b, uid: u}, spec: {}}`)
	refused := &plan.Object{Op: plan.OpRefuse, Ref: object.RefOf(crd), Live: crd}
	require.True(t, refused.IsRemovedFromFiles())
	kept := &plan.Object{Op: plan.OpUpdate, Ref: object.Ref{Kind: "ConfigMap", Namespace: "x", Name: "a"}, Desired: object.Object{Body: fixture.Body(t, settingsYAML)}}
	require.False(t, kept.IsRemovedFromFiles())
	graph, err := ForPlan([]*plan.Object{refused, kept}, nil)
	require.NoError(t, err)
	require.Equal(t, []int{1, 0}, graph.Sequence)
}

const settingsYAML = `{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: x}}`
