package obstacle

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func parseFailOn(t *testing.T, text string) failon.List {
	t.Helper()
	list, err := failon.Parse(text, failon.ListWords())
	require.NoError(t, err)
	return list
}

func newEffect(effectType string, severity plan.Severity, message string) plan.Finding {
	return plan.Finding{Type: effectType, Severity: severity, Message: message, Predicate: message, IsEffect: true}
}

func TestEachExceptionKeepsTheOtherChecks(t *testing.T) {
	drifted := []object.Ref{{Kind: "ConfigMap", Name: "settings"}}
	findings := plan.Findings{plan.Caution(failon.TypeOlderCommit, "old"), newEffect("data", plan.SeverityWarning, "lost")}
	for flag, want := range map[string]string{
		"-restart":                          "-data,-older-commit,-drift,-added",
		"-drift":                            "-data,-older-commit,-added",
		"-added":                            "-data,-older-commit,-drift",
		"-data,-older-commit,-added":        "-drift",
		"-data,-older-commit,-drift":        "-added",
		"-data,-older-commit,-drift,-added": "",
	} {
		failOn := parseFailOn(t, "warning,drift,added,older-commit").Then(parseFailOn(t, flag))
		found := checkEdits(failOn, report.Edits{Added: 1, Overwritten: drifted}, listStopping(slices.Concat(findings.Effects(), findings.Remarks()), failOn))
		assert.Equal(t, want, strings.TrimPrefix(found.FormatFlags(), "--fail-on="), flag)
	}
}

func TestDefaultStopsOnlyOnWhatItHasFound(t *testing.T) {
	const passes, byDefault, byName = "passes", "default", "named"
	failed := newEffect("data", plan.SeverityNotChecked, "a request failed")
	failed.HasFailed = true
	annotated := newEffect("data", plan.SeverityInfo, "lost")
	annotated.Accepted = true
	for name, c := range map[string]struct {
		finding    plan.Finding
		flag, want string
	}{
		"an effect":                   {newEffect("data", plan.SeverityWarning, "lost"), "", byDefault},
		"a remark":                    {plan.Warning(failon.TypeGeneratedValue, "random"), "", byDefault},
		"an older commit":             {plan.Caution(failon.TypeOlderCommit, "old"), "", byDefault},
		"a restart":                   {newEffect(failon.RestartEffect, plan.SeverityWarning, "stops"), "", passes},
		"a restart, with warning":     {newEffect(failon.RestartEffect, plan.SeverityWarning, "stops"), "warning", byName},
		"a note":                      {newEffect("host", plan.SeverityInfo, "removed"), "", passes},
		"a caution":                   {plan.Caution(failon.TypeDroppedOverride, "edited"), "", passes},
		"a missing permission":        {newEffect("data", plan.SeverityNotChecked, "forbidden"), "", passes},
		"a missing permission, named": {newEffect("data", plan.SeverityNotChecked, "forbidden"), "data", byName},
		"a failed read":               {failed, "", passes},
		"a failed read, with warning": {failed, "warning", byName},
		"an annotation":               {annotated, "", passes},
		"its exception":               {newEffect("data", plan.SeverityWarning, "lost"), "-data", passes},
		"another exception":           {newEffect("data", plan.SeverityWarning, "lost"), "-host", byDefault},
		"another check":               {newEffect("data", plan.SeverityWarning, "lost"), "drift", byDefault},
		"its check":                   {newEffect("data", plan.SeverityWarning, "lost"), "data", byName},
		"none":                        {plan.Caution(failon.TypeOlderCommit, "old"), "none", passes},
	} {
		failOn := failon.Default()
		if c.flag != "" {
			failOn = failOn.Then(parseFailOn(t, c.flag))
		}
		found := FindInReport(&report.Plan{FailOn: failOn, Remarks: plan.Findings{c.finding}})
		assert.Equal(t, c.want == byName, found.Has(plan.ObstacleFailOn), name)
		assert.Equal(t, c.want == byDefault, found.Has(plan.ObstacleWarning), name)
	}
}

func TestRefusalBeginsWithTheWarningAndQuotesEveryType(t *testing.T) {
	findings := plan.Findings{plan.Warning(failon.TypeDroppedOverride, "manifest web: drops --set tag")}
	for _, name := range strings.Fields("a b c d f g") {
		findings.Add(newEffect(failon.RestartEffect, plan.SeverityInfo, "Deployment "+name+" restarts"))
	}
	findings.Add(newEffect(failon.RestartEffect, plan.SeverityWarning, "Deployment e stops"))

	found := FindInReport(&report.Plan{FailOn: parseFailOn(t, "warning,restart"), Effects: findings.Effects(), Remarks: findings.Remarks()})

	assert.Equal(t, `Deployment e stops (restart)
Deployment a restarts (restart)
Deployment b restarts (restart)
Deployment c restarts (restart)
Deployment d restarts (restart)
and 2 more
manifest web: drops --set tag (dropped-override)
--fail-on refuses this.
If you intend this, add --fail-on=-restart,-dropped-override for this run`, strings.Join(append(found.ListReasons(nil), found.ListAdvice()...), "\n"))
}

func TestRefusalAdvisesNoUselessException(t *testing.T) {
	failed := newEffect("data", plan.SeverityNotChecked, "PVC a is not checked")
	failed.HasFailed = true
	for _, f := range []plan.Finding{failed, plan.Warning(plan.TypeDeletion, "PVC a stays")} {
		found := FindInReport(&report.Plan{FailOn: parseFailOn(t, "warning"), Remarks: plan.Findings{f}})
		require.Len(t, found, 1)
		assert.True(t, strings.HasPrefix(found[0].Message, f.Message), found[0].Message)
		assert.Empty(t, found.FormatFlags())
	}
}

func TestRefusalIsMaskedAsInTheDiff(t *testing.T) {
	failOn, err := failon.Parse("warning", failon.ListWords())
	require.NoError(t, err)
	service := &plan.Object{Ref: object.Ref{Kind: "Service", Name: "web"}}
	service.Live = map[string]any{
		"apiVersion": "v1", "kind": "Service", "metadata": map[string]any{"name": "web"},
		"spec": map[string]any{"selector": map[string]any{"tenant": "c0rrect-horse"}},
	}
	service.Masking.Recorded = mask.HidePaths(service.Ref, []object.Path{{"spec", "selector", "tenant"}})
	effect := plan.Finding{Type: "endpoints", Severity: plan.SeverityWarning}.About(service.Ref)
	effect.SetPredicate("loses its Pods: no Pod has tenant=c0rrect-horse")
	effect.IsEffect = true
	effect.Sources = []*plan.Object{service}
	p := &plan.Plan{FailOn: failOn, Remarks: plan.Findings{effect}}

	shown := report.New(plan.NewReview(p), p.Masker)

	assert.NotContains(t, shown.Effects[0].Message, "c0rrect-horse")
	assert.Contains(t, FindInReport(shown)[0].Message, shown.Effects[0].Message)
	assert.Equal(t, FindInReport(shown), FindInFindings(plan.NewReview(p), Diff))
}
