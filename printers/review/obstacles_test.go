package review

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func TestDocumentsSayWhetherFailOnRefusesThePlan(t *testing.T) {
	for _, view := range []func(*report.Plan, printers.Options) error{Markdown, HTML} {
		show := func(value string) string {
			failOn, err := failon.Parse(value, failon.ListWords())
			require.NoError(t, err)
			r := &report.Plan{FailOn: failOn, Effects: []plan.Finding{newEffect(plan.SeverityInfo, "<img>", "restarts")}}
			r.Effects[0].IsEffect = true
			r.Obstacles = obstacle.FindInReport(r)
			var out strings.Builder
			require.NoError(t, view(r, printers.DefaultOptions(&out)))
			return out.String()
		}
		assert.NotContains(t, show(failon.None), "--fail-on")
		assert.NotContains(t, show(failon.Warning), "--fail-on")
		assert.Contains(t, show(failon.RestartEffect), "--fail-on will refuse this plan.")
		assert.Contains(t, show(failon.RestartEffect), "Deployment shop/&lt;img&gt; restarts (restart)")
	}
}

func TestDocumentsNameApplyForADefaultStop(t *testing.T) {
	r := &report.Plan{Effects: []plan.Finding{newEffect(plan.SeverityWarning, "web", "loses data")}}
	r.Effects[0].IsEffect = true
	r.Effects[0].Type = "data"
	r.FailOn = failon.Default()
	r.Operation = "apply"
	r.Obstacles = obstacle.FindInReport(r)
	var out strings.Builder
	require.NoError(t, Markdown(r, printers.DefaultOptions(&out)))
	assert.Contains(t, out.String(), "apply --yes will refuse this plan.")
}
