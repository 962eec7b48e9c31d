package review

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func newEffect(severity plan.Severity, name, predicate string) plan.Finding {
	o := plan.EffectObject{Kind: "Deployment", Namespace: "shop", Name: name}
	return plan.Finding{Type: "restart", Object: o, Severity: severity, Message: o.String() + " " + predicate, Predicate: predicate}
}

func TestEffectsAreFoldedAndWarningsAreKept(t *testing.T) {
	var list []plan.Finding
	for i := range 20 {
		name := fmt.Sprint(i)
		list = append(list, newEffect(plan.SeverityNotChecked, name, "is equal"), newEffect(plan.SeverityInfo, name, name), newEffect(plan.SeverityWarning, name, name))
	}
	lines := printers.EffectLines(list, false)
	require.Len(t, lines, 1+20+9+1)
	assert.Equal(t, []string{
		"    … and 12 more lines (-o json lists all effects)",
		"  ? Each of Deployment shop/0, Deployment shop/1, Deployment shop/2 and 17 more is equal",
	}, lines[29:])
}

func TestEveryViewShowsEscapedEffects(t *testing.T) {
	r := &report.Plan{Effects: []plan.Finding{newEffect(plan.SeverityWarning, "web", "stops <b>\x1b[2J ```")}}
	for want, view := range map[string]func(*report.Plan, printers.Options) error{
		"Effects\n  ! Deployment shop/web stops <b>":               Review,
		"\n\nNo object changes, 1 warning.":                        ReviewSummary,
		"**Effects**\n\n````diff\n! Deployment shop/web stops <b>": Markdown,
		`<span class="bad">! Deployment shop/web stops &lt;b&gt;`:  HTML,
	} {
		var out strings.Builder
		require.NoError(t, view(r, printers.DefaultOptions(&out)))
		assert.Contains(t, out.String(), want)
		assert.NotContains(t, out.String(), "\x1b")
	}
}

func TestStrategyRecreateIsNamedEvenIfTheChangeIsShared(t *testing.T) {
	r := &report.Plan{}
	for _, name := range []string{"a", "b", "c"} {
		o := updateOf(name, "old", "new")
		o.Kind = "Deployment"
		o.Differences = []plan.Difference{{Path: ".v", At: fieldpath.MakePathOrDie("v"), Verdict: plan.VerdictChange, RestartsPods: true}}
		restart := newEffect(plan.SeverityInfo, name, "stops all 2 Pods")
		restart.IsPlainRestart = true
		restart.IsRecreate = name == "a"
		restart.RestartedPods = 2
		r.Objects = append(r.Objects, o)
		r.Effects = append(r.Effects, restart)
	}
	var out strings.Builder
	require.NoError(t, Review(r, printers.DefaultOptions(&out)))
	assert.Contains(t, out.String(), "shop\n    a, b, c\n    restarts 4 Pods of b, c\n    stops 2 Pods first (Recreate): a\n")
	assert.NotContains(t, out.String(), "shop/b  ")
	assert.NotContains(t, out.String(), printers.EffectsTitle)
}
