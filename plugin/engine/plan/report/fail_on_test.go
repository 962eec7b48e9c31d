package report

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestRefusalIsMaskedAsInTheDiff(t *testing.T) {
	failOn, err := failon.Parse("warning", failon.ListWords())
	require.NoError(t, err)
	service := &plan.Object{Ref: object.Ref{Kind: "Service", Name: "web"}}
	service.Live = map[string]any{
		"apiVersion": "v1", "kind": "Service", "metadata": map[string]any{"name": "web"},
		"spec": map[string]any{"selector": map[string]any{"tenant": "c0rrect-horse"}},
	}
	service.Masking.Recorded = mask.HidePaths(service.Ref, []object.Path{{"spec", "selector", "tenant"}})
	effect := plan.Warning("endpoints", "Service web loses its Pods: no Pod has tenant=c0rrect-horse").About(service.Ref)
	effect.IsEffect = true
	effect.Sources = []*plan.Object{service}
	p := &plan.Plan{FailOn: failOn, Findings: plan.Findings{effect}}

	shown := New(p, p.Masker())

	assert.NotContains(t, shown.Effects[0].Message, "c0rrect-horse")
	assert.ErrorContains(t, shown.CheckFailOn(), shown.Effects[0].Message)
	assert.Equal(t, shown.CheckFailOn(), CheckFailOn(p))
}
