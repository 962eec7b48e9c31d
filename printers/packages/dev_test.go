package packages

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func newFailedSave() report.Save {
	save := report.Save{Instance: "sandbox.test", Package: "shop", Number: 4, Notes: []string{"module dns is missing"}}
	save.Cause = "hooks/backup:31: KeyError: '\x1b[2Jbucket'"
	save.Steps = []readiness.Step{{Name: "Lint", State: "done"}, {Name: "Hooks", State: "failed"}, {Name: "Apply"}}
	save.Hooks = []report.HookRow{
		{HookState: report.HookState{Hook: "hooks/peers", Binding: "peers", Objects: 3, Took: "41ms"}},
		{HookState: report.HookState{Hook: "hooks/peers", Binding: "nightly", State: report.HookWaiting}},
		{HookState: report.HookState{Hook: "hooks/backup", Binding: "beforeHelm", Error: "no", Run: 2}, RetryIn: 12 * time.Second},
	}
	return save
}

func TestDevScreen(t *testing.T) {
	printertest.GoldenOnTerminals(t, "package-dev", func(o printers.Options) error {
		save := newFailedSave()
		save.Time = o.Now.Add(-2 * time.Second)
		fmt.Fprintln(o.Out, strings.Join(DevScreen(save, o, DevView{Rows: 24, HasKeys: true}), "\n"))
		return Verdict(save, o)
	})
}

func TestDevScreenFitsAndKeepsTheFailure(t *testing.T) {
	save := newFailedSave()
	save.Hooks = append(slices.Repeat(save.Hooks[:1], 30), save.Hooks...)
	save.Trouble = &report.Trouble{Summary: []string{strings.Repeat("a long line ", 20)}}
	save.Acts = newAppliedActs()
	for rows := 1; rows < 50; rows++ {
		lines := DevScreen(save, printers.Options{Terminal: true, Columns: 60}, DevView{Rows: rows, HasKeys: true})
		assert.LessOrEqual(t, len(lines), rows)
		for _, line := range lines {
			assert.LessOrEqual(t, ansi.StringWidth(line), 60)
		}
		if rows >= 30 {
			assert.Regexp(t, `(?s)retry in 12s.*KeyError`, strings.Join(lines, "\n"))
		}
		if rows >= 20 {
			assert.Regexp(t, `(?s)KeyError.*! Service.*- PersistentVolumeClaim`, strings.Join(lines, "\n"))
		}
	}
}

func TestOnlyJSONLinesOfHooksBecomeText(t *testing.T) {
	const line = `{"level":"warn","msg":"slow"}`
	var out strings.Builder
	lines := []report.LogLine{{Source: "hooks/a", Level: "INFO", Message: line}, {Source: "pod/app", Message: line}}
	assert.NoError(t, Logs(lines, printers.DefaultOptions(&out)))
	assert.NoError(t, Timeline(lines[:1], printers.DefaultOptions(&out)))
	assert.Equal(t, "INFO  hooks/a: WARN slow\npod/app: "+line+"\n   hooks/a| WARN slow\n", out.String())
}

func newWriteAct(op plan.Op, kind, name string, before, after map[string]any) report.Act {
	written := planreport.Object{APIVersion: "v1", Kind: kind, Namespace: "sandbox", Name: name, Op: op, Before: before, After: after}
	return report.Act{Verb: report.ActVerb(op), Object: &written}
}

func newData(value any) map[string]any { return map[string]any{"data": value} }

func newAppliedActs() []report.Act {
	warning := &plan.Finding{
		IsEffect: true,
		Severity: plan.SeverityWarning,
		Object:   plan.EffectObject{Kind: "Service", Namespace: "sandbox", Name: "web"},
	}
	warning.SetPredicate("has lost its Pods")
	return []report.Act{
		newWriteAct(plan.OpCreate, "ConfigMap", "new", nil, newData(map[string]any{"a": "b"})),
		newWriteAct(plan.OpUpdate, "ConfigMap", "small", newData("web"), newData("\x1b[2Jwbe")),
		newWriteAct(plan.OpDelete, "PersistentVolumeClaim", "data", newData("1Gi"), nil),
		{Verb: report.ActFound, Finding: warning},
	}
}

func TestReadySaveShowsItsActs(t *testing.T) {
	printertest.GoldenOnTerminals(t, "package-dev-acts", func(o printers.Options) error {
		save := report.Save{Instance: "sandbox.test", Number: 5, Time: o.Now, SaveResult: report.SaveResult{IsReady: true}}
		assert.NoError(t, Verdict(save, o))
		save.Acts = append(save.Acts,
			report.Act{Hook: "hooks/size", Verb: report.ActSet, Target: "size", Content: "1 → 0"},
			report.Act{Hook: "hooks/token", Verb: report.ActDeleted, Target: "Secret sandbox/\x1b[2Jold"},
			report.Act{Hook: "hooks/state", Verb: report.ActWrote, Target: "ConfigMap sandbox/state", Content: strings.Repeat("data.a=1, ", 20)},
		)
		assert.NoError(t, Verdict(save, o))
		save.Acts = append(save.Acts, newAppliedActs()...)
		_, err := fmt.Fprintln(o.Out, strings.Join(DevScreen(save, o, DevView{Rows: 24, HasKeys: true}), "\n"))
		return err
	})
}

func TestLargeChangeHidesNoOtherChange(t *testing.T) {
	before := map[string]any{}
	after := map[string]any{}
	save := report.Save{SaveResult: report.SaveResult{IsReady: true}}
	for i := range 100 {
		key := fmt.Sprint("key", i)
		before[key] = "old"
		after[key] = "new"
		save.Acts = append(save.Acts, newWriteAct(plan.OpCreate, "Secret", key, nil, newData(nil)))
	}
	save.Acts = append(save.Acts, newWriteAct(plan.OpUpdate, "ConfigMap", "large", newData(before), newData(after)))
	save.Acts = append(save.Acts, newAppliedActs()...)
	var all strings.Builder
	o := printers.Options{Out: &all, Terminal: true, Columns: 80}
	screen := DevScreen(save, o, DevView{Rows: 23, HasKeys: true})
	assert.Len(t, screen, 23)
	assert.Regexp(t, `(?s)! Service.*- PersistentVolumeClaim.*/large.*/small.*wbe.*more lines \(d prints`, strings.Join(screen, "\n"))

	assert.NoError(t, Acts(save, o))
	assert.Equal(t, 200, strings.Count(all.String(), "/key")+strings.Count(all.String(), "data.key"))
}

func TestCachedScreenFollowsActsAndWidth(t *testing.T) {
	cached := DevView{Rows: 23, Cache: &ActCache{}}
	acts := newAppliedActs()
	for _, step := range []struct{ acts, columns int }{{1, 80}, {1, 80}, {4, 80}, {4, 44}, {0, 44}} {
		save := report.Save{SaveResult: report.SaveResult{Acts: acts[:step.acts]}}
		o := printers.Options{Columns: step.columns}
		assert.Equal(t, DevScreen(save, o, DevView{Rows: 23}), DevScreen(save, o, cached), step)
	}
}

func newCrashedSave() report.Save {
	save := report.Save{Instance: "sandbox.test", Number: 3}
	save.Cause = "its containers have failed too often\n  condition Available=True\n  condition Progressing=True"
	save.Trouble = &report.Trouble{
		Workload:   "Deployment sandbox/web",
		File:       "templates/web.yaml",
		Summary:    []string{"container web: out of memory", "log: no table carts", "other lines in the log of Pod web-1:", "  starting"},
		IsCause:    true,
		AlsoFailed: []string{"Job sandbox/check"},
	}
	save.Next = "raise the memory limit of container web"
	save.NewFindings = []report.Finding{{
		Severity: report.Warning,
		Rule:     "undeclared-value",
		File:     "templates/config.yaml",
		Line:     7,
		Text:     ".Values.loglevel is not declared: did you mean logLevel?",
	}}
	save.KnownFindings = []report.Finding{{Severity: report.Warning, Rule: "pdb", Text: "wanted a PodDisruptionBudget"}}
	save.Acts = newAppliedActs()
	for i := range 30 {
		name := fmt.Sprint("part", i)
		save.Acts = append(save.Acts, newWriteAct(plan.OpUpdate, "ConfigMap", name, newData("old"), newData(name)))
	}
	return save
}

func TestScreenBeginsWithTheCauseAndEndsWithTheDiff(t *testing.T) {
	printertest.GoldenOnTerminals(t, "package-dev-crash", func(o printers.Options) error {
		save := newCrashedSave()
		save.Time = o.Now
		fmt.Fprintln(o.Out, strings.Join(DevScreen(save, o, DevView{Rows: 23, HasKeys: true}), "\n"))
		save.Acts = nil
		return FullVerdict(save, o)
	})
}

func TestLongPartOfTheScreenLeavesRoomForTheNextOne(t *testing.T) {
	draw := func(save report.Save) string {
		return strings.Join(DevScreen(save, printers.Options{Terminal: true, Columns: 80}, DevView{Rows: 23, HasKeys: true}), "\n")
	}
	save := newCrashedSave()
	save.NewFindings = append(slices.Repeat(save.KnownFindings, 30), save.NewFindings...)
	assert.Regexp(t, `(?s)no table carts.*Next: .*logLevel.*more lines \(l prints.*! Service.*- PersistentVolumeClaim`, draw(save))

	save.Trouble = nil
	save.Cause = strings.Repeat("an error\n", 12) + "the last error"
	assert.Regexp(t, `(?s)the last error.*Next: `, draw(save))

	save.Cause = strings.Repeat("an error\n", 40)
	assert.Regexp(t, `(?s)an error.*more lines \(l prints.*Next: .*more lines \(l prints.*1 deleted`, draw(save))
}
