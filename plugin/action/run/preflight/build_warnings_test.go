package preflight

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

func TestLostObjectIsAWarningOnlyIfItIsInstalled(t *testing.T) {
	lost := newSettings("shop").Ref()
	built := builder.Result{Manifest: "m", Warnings: []object.Warning{{Text: "lost", Lost: &lost}, {Text: "other"}}}
	assert.Len(t, ListBuildWarnings(built), 1)

	for name, c := range map[string]struct {
		plan      plan.Plan
		isWarning bool
	}{
		"never installed": {},
		"deleted":         {plan.Plan{Objects: []*plan.Object{{Ref: lost, Op: plan.OpDelete}}}, true},
		"left over":       {plan.Plan{Leftover: []plan.Leftover{{Kind: lost.Kind, Name: lost.Name}}}, true},
	} {
		findings := WarnAboutLostObjects(&c.plan, []builder.Result{built})
		require.Len(t, findings, 1, name)
		assert.Equal(t, c.isWarning, findings[0].Severity == plan.SeverityWarning, name)
	}
}
