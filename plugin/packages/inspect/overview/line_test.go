package overview

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

func TestChangesOfDumpsFormATimeline(t *testing.T) {
	input := func(replicas int, tasks ...report.Task) Input {
		return Input{
			Instance: &report.Instance{Values: map[string]any{"replicas": replicas}},
			Queues:   &report.Queues{Queues: map[string]report.Queue{"demo.shop": {Tasks: tasks}}},
		}
	}
	failed := input(2, report.Task{Index: 1, Name: "Run", Error: "refused"})
	assert.Equal(t, []string{"task Run: refused", "value replicas: 1 → 2"}, Changes(input(1), failed))
	assert.Empty(t, Changes(failed, failed))
}

func TestLastEventOfAnAwaitedObjectMayBeNormal(t *testing.T) {
	o := &report.Overview{ApplicationLine: report.ApplicationLine{Namespace: "demo"}, Events: []report.EventLine{
		{Last: "1", Type: "Warning", Object: "PersistentVolumeClaim/data", Reason: "Old"},
		{Last: "2", Type: "Normal", Object: "PersistentVolumeClaim/data", Reason: "FailedBinding", Message: "no volumes"},
		{Last: "3", Type: "Normal", Object: "Pod/other"},
	}}
	assert.Equal(t, "\n  last event (2): PersistentVolumeClaim demo/data: FailedBinding: no volumes", lastEvents(o, []string{"PersistentVolumeClaim data"}))
}

func TestFailedEventHookHasItsOwnStep(t *testing.T) {
	o := &report.Overview{Conditions: []report.Condition{{Type: "HooksProcessed", Status: "False", Reason: "EventHookFailed", Message: "exit code 1"}}}
	for _, s := range steps(advice{}) {
		if s.condition != eventHooks {
			o.Conditions = append(o.Conditions, report.Condition{Type: string(s.condition), Status: "True"})
		}
	}
	e := Explain(o, shell.Builder{Program: "tazuna"})
	assert.Equal(t, []string{"Events and schedules", "exit code 1"}, []string{e.Stands, e.Why})
}

func TestAwaitedHooksBelongToTheApply(t *testing.T) {
	for applied, want := range map[string]string{"True": "hooks", "False": "apply"} {
		o := &report.Overview{Conditions: []report.Condition{
			{Type: "HooksProcessed", Status: "Unknown", Reason: "HooksPending", Message: "hooks"},
			{Type: "ManifestsApplied", Status: applied, Message: "apply"},
		}}
		for _, done := range []string{"ReadyOnFilesystem", "Loaded", "RequirementsMet", "Configured", "Scaled"} {
			o.Conditions = append(o.Conditions, report.Condition{Type: done, Status: "True"})
		}
		e := Explain(o, shell.Builder{Program: "tazuna"})
		assert.Equal(t, "Apply", e.Stands)
		assert.Equal(t, want, e.Why)
	}
}
