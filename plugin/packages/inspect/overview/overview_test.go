package overview

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

func now() time.Time { return time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC) }

func application(state api.State, message string) *api.Application {
	return &api.Application{
		ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "shop", CreationTimestamp: metav1.NewTime(now().Add(-time.Hour))},
		Spec:       api.ApplicationSpec{PackageName: "store", PackageVersion: "v1.4.0"},
		Status:     api.ApplicationStatus{Summary: &api.Summary{State: state, Message: message, Tip: "the tip"}},
	}
}

// conditionsUntil returns internal conditions. All conditions before the named one are True,
// and the named one has the given values.
func conditionsUntil(name status.Type, value, reason, message string) []report.Condition {
	var all []report.Condition
	for _, s := range steps(advice{}) {
		if s.condition == name {
			return append(all, report.Condition{Type: string(name), Status: value, Reason: reason, Message: message})
		}
		all = append(all, report.Condition{Type: string(s.condition), Status: "True"})
	}
	return all
}

func queues(name, task, failure string) *report.Queues {
	return &report.Queues{Queues: map[string]report.Queue{name: {Length: 1, Tasks: []report.Task{
		{Index: 1, Name: task, Enqueued: "1m0s", NextRetry: "30s", Error: failure},
	}}}}
}

func warned(last, message string) report.EventLine {
	return report.EventLine{Last: last, Type: "Warning", Object: "Pod/web-1", Reason: "Failed", Message: message}
}

func TestExplain(t *testing.T) {
	for _, c := range []struct {
		name               string
		input              Input
		stands, state, why string
		next               string
	}{
		{
			"the registry can't be reached",
			Input{
				Application: application(api.StateFailed, "x"), Queues: queues("demo.shop", "Download", "connection refused"),
				Instance: instance(conditionsUntil(status.ReadyOnFilesystem, "False", "DownloadFailed", "older")),
			},
			"Download", Failed, "connection refused", "registry",
		},
		{
			"the controller's image lacks an interpreter",
			Input{
				Application: application(api.StateFailed, "x"),
				Instance:    instance(conditionsUntil(status.Loaded, "False", status.ReasonInterpreterNotFound, "no /bin/sh")),
			},
			"Load", Failed, "no /bin/sh", "The controller's image lacks this interpreter",
		},
		{
			"a module is missing",
			Input{
				Application: application(api.StatePending, "x"),
				Instance:    instance(conditionsUntil(status.RequirementsMet, "False", "DependencyNotEnabled", "older")),
				Node:        &report.Node{Decision: report.Decision{Kind: "forbid", Message: "dependency 'ingress' not enabled"}},
			},
			"Scheduling", Failed, "dependency 'ingress' not enabled", "\"kubectl tazuna packages module enable MODULE",
		},
		{
			"settings are wrong",
			Input{
				Application: application(api.StateFailed, "x"),
				Instance:    instance(conditionsUntil(status.Configured, "False", "SettingsInvalid", "store.replica is a forbidden property")),
			},
			"Configuration", Failed, "store.replica is a forbidden property", "Correct spec.settings",
		},
		{
			"a hook fails",
			Input{
				Application: application(api.StateFailed, "x"), Queues: queues("demo.shop", "Enable", "hook hooks/a: exit status 3"),
				Instance: instance(conditionsUntil(status.HooksProcessed, "False", "SyncHookFailed", "")),
			},
			"Hook initialization", Failed, "hook hooks/a: exit status 3", "\"kubectl tazuna packages retry demo.shop\"",
		},
		{
			"a Job doesn't complete",
			Input{
				Application: tracked(application(api.StatePending, "x")), Queues: queues("demo.shop", "Run", ""),
				Instance: instance(conditionsUntil(status.ManifestsApplied, "False", status.ReasonApplyingManifests, "")),
			},
			"Apply", Underway, "waiting for Job demo/migrate", "follow demo.shop",
		},
		{
			"a Pod doesn't start while an apply waits",
			Input{
				Application: tracked(application(api.StatePending, "x")), Queues: queues("demo.shop", "Run", ""),
				Instance: instance(append(conditionsUntil(status.ManifestsApplied, "False", status.ReasonApplyingManifests, ""),
					report.Condition{Type: string(status.Scaled), Status: "False", Message: "Deployment web: 0 of 2 replicas are available"})),
				Events: []report.EventLine{warned("09", "older"), warned("10", "no such image"), {Type: "Normal", Last: "11", Message: "pulled"}},
			},
			"Apply", Underway, "waiting for Job demo/migrate\n  Deployment web: 0 of 2 replicas are available\n  last warning (10): Pod demo/web-1: Failed: no such image", "Fix the cause of the last warning",
		},
		{
			"workloads are unhealthy",
			Input{
				Application: application(api.StateDegraded, "x"),
				Instance:    instance(conditionsUntil(status.Scaled, "False", "Degraded", "Deployment web: 0 of 2 available")),
			},
			"Workloads", Failed, "Deployment web: 0 of 2 available", "Pods",
		},
		{
			"workloads are unhealthy, and an event has the reason",
			Input{
				Application: application(api.StateDegraded, "x"), Events: []report.EventLine{warned("10", "no such image")},
				Instance: instance(conditionsUntil(status.Scaled, "False", "Degraded", "Deployment web: 0 of 2 available")),
			},
			"Workloads", Failed, "Deployment web: 0 of 2 available\n  last warning (10): Pod demo/web-1: Failed: no such image", "Pods",
		},
		{
			"the application is ready",
			Input{Application: application(api.StateReady, ""), Instance: instance(conditionsUntil("", "", "", ""))},
			"", Done, "", "Nothing: the application is ready.",
		},
		{
			"a hook before an apply fails",
			Input{
				Application: application(api.StateFailed, "x"), Queues: queues("demo.shop", "Run", "hook hooks/a (beforeHelm): exit status 3"),
				Instance: instance(conditionsUntil(status.HooksProcessed, "False", status.ReasonHookFailed, "older")),
			},
			"Apply", Failed, "hook hooks/a (beforeHelm): exit status 3", "hooks replay demo.shop",
		},
		{
			"the removal fails",
			Input{
				Application: application(api.StateDeleting, "x"), Queues: queues("demo.shop", "Purge", "delete configmaps: refused"),
				Instance: instance(conditionsUntil("", "", "", "")),
			},
			"Purge", Failed, "delete configmaps: refused", "The next retry is in 30s.",
		},
		{
			"the removal continues without the package",
			Input{Application: application(api.StateDeleting, "x"), Queues: queues("demo.shop", "Uninstall", ""), Instance: instance(nil)},
			"Uninstall", Underway, "", "Wait: the application is being removed.",
		},
		{
			"a finalizer blocks the removal",
			Input{
				Application: application(api.StateDeleting, "x"), Queues: queues("demo.shop", "Disable", ""),
				Instance: instance(conditionsUntil(status.ManifestsApplied, "False", status.ReasonUninstalling, "waiting for the deletion of ConfigMap/c (in any words)")),
			},
			"Disable", Underway, "waiting for the deletion of ConfigMap/c (in any words)", "remove the finalizer",
		},
		{
			"the readiness hook reports not ready",
			Input{
				Application: application(api.StateDegraded, "x"),
				Instance:    instance(conditionsUntil(status.IsReady, "False", status.ReasonReadinessProbeFailed, "hook hooks/h:ready: the store is not up")),
			},
			"Readiness", Failed, "hook hooks/h:ready: the store is not up", "the readiness hook",
		},
		{
			"no controller answers",
			Input{Application: application(api.StatePending, "it waits")},
			"", Done, "it waits", "the tip",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := Explain(Of(c.input, now()), shell.Builder{Program: "kubectl tazuna"})
			assert.Equal(t, c.stands, e.Stands)
			assert.Equal(t, c.state, failedOf(e))
			assert.Equal(t, c.why, e.Why)
			assert.Contains(t, e.Next, c.next)
		})
	}
}

func TestExplainNamesAMissingVersionBeforeOlderErrors(t *testing.T) {
	missing := report.Condition{Type: string(status.Pending), Status: "True", Reason: status.ReasonVersionNotFound}
	for name, f := range map[string]Input{
		"ready":            {Instance: instance(conditionsUntil("", "", "", ""))},
		"invalid settings": {Instance: instance(conditionsUntil(status.Configured, "False", "SettingsInvalid", "older"))},
		"failing hook": {
			Instance: instance(conditionsUntil(status.HooksProcessed, "False", status.ReasonHookFailed, "older")),
			Queues:   queues("demo.shop", "Run", "older"),
		},
	} {
		f.Application = application(api.StateUpdating, "no version v9")
		f.Application.Spec.PackageRepositoryName = "main"
		f.Instance.Status.Conditions = append(f.Instance.Status.Conditions, missing)
		e := Explain(Of(f, now()), shell.Builder{Program: "kubectl tazuna"})
		assert.Equal(t, "no version v9", e.Why, name)
		assert.Equal(t, `the tip "kubectl tazuna packages scan main" scans for new versions now.`, e.Next, name)
		assert.Empty(t, e.Steps, name)
	}
}

func TestUnprocessedDeletionIsReported(t *testing.T) {
	a := application(api.StateFailed, "an old error")
	a.Generation, a.DeletionTimestamp = 2, &metav1.Time{Time: now()}
	a.Status.Conditions = []metav1.Condition{{Type: "Installed", ObservedGeneration: 1}}
	assert.Contains(t, Line(Input{Application: a}, now()).Warnings, "the application is being deleted, and the deletion waits for a controller")
}

func TestExplainBeforeAnyControllerRan(t *testing.T) {
	a := application("", "")
	a.Status.Summary = nil
	e := Explain(Of(Input{Application: a}, now()), shell.Builder{Program: "kubectl tazuna"})
	assert.Equal(t, `Start a controller: "kubectl tazuna packages controller". If one runs, check that its --namespaces include this namespace.`, e.Next)
	assert.Equal(t, "no controller has processed the application yet", e.Why)
}

func TestExplainReadyWithoutController(t *testing.T) {
	a := application(api.StateReady, "")
	a.Status.Summary.Tip = ""
	a.Status.Conditions = []metav1.Condition{{Type: status.ExternalScaled, Status: metav1.ConditionTrue}}
	e := Explain(Of(Input{Application: a}, now()), shell.Builder{Program: "kubectl tazuna"})
	assert.Equal(t, nothing, e.Next)
	assert.Empty(t, e.Steps)
}

func instance(conditions []report.Condition) *report.Instance {
	return &report.Instance{Status: report.InstanceStatus{Conditions: conditions}, Hooks: []string{"hooks/a"}}
}

func tracked(a *api.Application) *api.Application {
	operation := func(id, kind, name string, s api.OperationStatus, dependsOn ...string) api.Operation {
		return api.Operation{ID: id, Kind: kind, Name: name, Type: "apply", Category: api.CategoryResource, Status: s, DependsOn: dependsOn}
	}
	a.Status.Tracking = &api.Tracking{Completed: 1, Remaining: 3, Report: api.TrackingReport{Operations: []api.Operation{
		operation("1", "ConfigMap", "c", api.OperationCompleted),
		operation("2", "Job", "migrate", api.OperationProgressing, "1"),
		operation("3", "Deployment", "web", api.OperationPending, "1", "2"),
		operation("4", "Service", "loop", api.OperationPending, "5"),
		operation("5", "Service", "other", api.OperationPending, "4"),
	}}}
	return a
}

func TestTree(t *testing.T) {
	o := Of(Input{Application: tracked(application(api.StatePending, "x"))}, now())
	data, err := json.Marshal(o.Operations)
	require.NoError(t, err)
	assert.JSONEq(t, `[{"object":"ConfigMap c","type":"apply","category":"resource","status":"Completed","below":[
		{"object":"Job migrate","type":"apply","category":"resource","status":"Progressing","below":[
			{"object":"Deployment web","type":"apply","category":"resource","status":"Pending","waitsFor":["Job migrate"]}]}]},
		{"object":"Service loop","type":"apply","category":"resource","status":"Pending","waitsFor":["Service other"],"below":[
			{"object":"Service other","type":"apply","category":"resource","status":"Pending","waitsFor":["Service loop"]}]}]`, string(data))
}
