package status

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

var (
	before = time.Date(2030, 1, 2, 3, 0, 0, 0, time.UTC)
	now    = before.Add(time.Hour)
)

// allGood returns a healthy instance with some conditions replaced.
func allGood(over ...Condition) Internal {
	in := Internal{Version: "v1.0.0"}
	for _, t := range installPipeline() {
		in.set(True(t))
	}
	in.set(True(Scaled))
	for _, c := range over {
		in.set(c)
	}
	return in
}

// fresh returns an instance with only the given conditions.
func fresh(known ...Condition) Internal {
	var in Internal
	for _, c := range known {
		in.set(c)
	}
	return in
}

func reportedFirst() Reported {
	return Reported{WantedVersion: "v1.0.0", Generation: 3, Now: now}
}

// reportedReady returns the status of a healthy application.
func reportedReady(types ...string) Reported {
	reported := reportedFirst()
	reported.CurrentVersion = "v1.0.0"
	if len(types) == 0 {
		types = []string{ExternalInstalled, ExternalConfigurationApplied, ExternalScaled, ExternalManaged, ExternalReady}
	}
	for _, external := range types {
		reported.Conditions = append(reported.Conditions, metav1.Condition{
			Type: external, Status: metav1.ConditionTrue, Reason: external, LastTransitionTime: metav1.NewTime(before), ObservedGeneration: 2,
		})
	}
	return reported
}

func reportedUpdating() Reported {
	reported := reportedReady()
	reported.WantedVersion = "v2.0.0"
	return reported
}

// show formats conditions as TYPE=STATUS(REASON).
func show(v Presentation) string {
	var all []string
	for _, c := range v.Conditions {
		all = append(all, c.Type+"="+string(c.Status)+"("+c.Reason+")")
	}
	return strings.Join(all, " ")
}

const ready = "Installed=True(Installed) ConfigurationApplied=True(ConfigurationApplied) Scaled=True(Scaled) Managed=True(Managed) Ready=True(Ready)"

func TestExternalConditions(t *testing.T) {
	unmet := False(RequirementsMet, ReasonDependencyNotEnabled, "dependency 'ingress' not enabled")
	download := False(ReadyOnFilesystem, ReasonDownloadFailed, "refused")
	load := False(Loaded, ReasonLoadFailed, "no package.yaml")
	settings := False(Configured, ReasonSettingsInvalid, "replicas: wanted a number")
	hook := False(HooksProcessed, ReasonHookFailed, "exit 1")
	start := False(HooksProcessed, ReasonHookInitializationFailed, "no such kind")
	apply := False(ManifestsApplied, ReasonApplyManifestsFailed, "denied")
	degraded := False(Scaled, ReasonDegraded, "Deployment d8a-web: deadline")
	rolling := False(Scaled, ReasonReconciling, "Deployment d8a-web: 1 of 2")
	updated := reportedReady(append(conditionOrder()[:0:0], conditionOrder()...)...)
	for name, c := range map[string]struct {
		in       Internal
		reported Reported
		want     string
	}{
		"install: nothing known yet":                         {fresh(), reportedFirst(), "Installed=False(Reconciling)"},
		"install: Pending outranks all":                      {allGood(TrueBecause(Pending, ReasonVersionDraft, "x"), load), reportedFirst(), "Installed=False(Pending)"},
		"install: requirements":                              {fresh(unmet, download), reportedFirst(), "Installed=False(RequirementsUnmet)"},
		"install: download":                                  {fresh(download), reportedFirst(), "Installed=False(DownloadFailed)"},
		"install: load":                                      {fresh(load), reportedFirst(), "Installed=False(LoadFromFilesystemFailed)"},
		"install: settings":                                  {fresh(settings), reportedFirst(), "Installed=False(SettingsInvalid)"},
		"install: hooks don't start":                         {fresh(start), reportedFirst(), "Installed=False(HookInitializationFailed)"},
		"install: hook":                                      {fresh(hook), reportedFirst(), "Installed=False(HookFailed)"},
		"install: applying isn't a failure":                  {allGood(Applying()), reportedFirst(), "Installed=False(ApplyingManifests)"},
		"install: apply failed":                              {allGood(apply), reportedFirst(), "Installed=False(ManifestsApplyFailed)"},
		"install: rolling out":                               {allGood(rolling), reportedFirst(), "Installed=False(Reconciling)"},
		"install: workloads fail":                            {allGood(degraded), reportedFirst(), "Installed=False(Degraded)"},
		"install: workloads unknown":                         {allGood(Unknown(Scaled, "NoWorkloads", "none")), reportedFirst(), "Installed=False(Reconciling)"},
		"install: done":                                      {allGood(), reportedFirst(), ready},
		"installed again after a suspension":                 {fresh(True(RequirementsMet)), reportedReady(ExternalReady), "Installed=False(Reconciling)"},
		"reconcile: good":                                    {allGood(), reportedReady(), ready},
		"reconcile: good after an update":                    {allGood(), updated, strings.Replace(ready, " Conf", " UpdateInstalled=True(UpdateInstalled) Conf", 1)},
		"reconcile: applying":                                {allGood(Applying()), reportedReady(), "Installed=True(Installed) ConfigurationApplied=False(ApplyingManifests) Scaled=True(Scaled) Managed=False(ApplyingManifests) Ready=False(ApplyingManifests)"},
		"reconcile: bundle missing":                          {allGood(download), reportedReady(), "Installed=True(Installed) ConfigurationApplied=Unknown(DownloadFailed) Scaled=True(Scaled) Managed=False(DownloadFailed) Ready=False(DownloadFailed)"},
		"reconcile: load":                                    {allGood(load), reportedReady(), "Installed=True(Installed) ConfigurationApplied=Unknown(LoadFromFilesystemFailed) Scaled=True(Scaled) Managed=False(LoadFromFilesystemFailed) Ready=False(LoadFromFilesystemFailed)"},
		"reconcile: settings":                                {allGood(settings), reportedReady(), "Installed=True(Installed) ConfigurationApplied=False(SettingsInvalid) Scaled=True(Scaled) Managed=True(Managed) Ready=False(SettingsInvalid)"},
		"reconcile: hook":                                    {allGood(hook), reportedReady(), "Installed=True(Installed) ConfigurationApplied=False(HookFailed) Scaled=True(Scaled) Managed=False(HookFailed) Ready=False(HookFailed)"},
		"reconcile: apply":                                   {allGood(apply), reportedReady(), "Installed=True(Installed) ConfigurationApplied=False(ManifestsApplyFailed) Scaled=True(Scaled) Managed=False(ManifestsApplyFailed) Ready=False(ManifestsApplyFailed)"},
		"reconcile: workloads":                               {allGood(degraded), reportedReady(), "Installed=True(Installed) ConfigurationApplied=True(ConfigurationApplied) Scaled=False(Degraded) Managed=False(Degraded) Ready=False(Degraded)"},
		"reconcile: no workloads":                            {allGood(Unknown(Scaled, "NoWorkloads", "none")), reportedReady(), "Installed=True(Installed) ConfigurationApplied=True(ConfigurationApplied) Scaled=Unknown(Reconciling) Managed=False(Reconciling) Ready=False(Reconciling)"},
		"reconcile: the first failure is reported":           {allGood(load, hook, degraded), reportedReady(), "Installed=True(Installed) ConfigurationApplied=Unknown(LoadFromFilesystemFailed) Scaled=False(Degraded) Managed=False(LoadFromFilesystemFailed) Ready=False(LoadFromFilesystemFailed)"},
		"restart: conditions stay until the runtime reports": {fresh(), reportedReady(), ready},
		"restart: a failure is reported at once":             {fresh(download), reportedReady(), "Installed=True(Installed) ConfigurationApplied=Unknown(DownloadFailed) Scaled=Unknown(Reconciling) Managed=False(DownloadFailed) Ready=False(DownloadFailed)"},
		"update: not started":                                {allGood(), reportedUpdating(), "Installed=True(Installed) UpdateInstalled=False(Reconciling) ConfigurationApplied=False(Reconciling) Scaled=True(Scaled) Managed=True(Managed) Ready=False(Reconciling)"},
		"update: download":                                   {fresh(True(RequirementsMet), download, True(Scaled)), reportedUpdating(), "Installed=True(Installed) UpdateInstalled=False(DownloadFailed) ConfigurationApplied=Unknown(DownloadFailed) Scaled=True(Scaled) Managed=False(DownloadFailed) Ready=False(DownloadFailed)"},
		"update: applying":                                   {allGood(Applying()), reportedUpdating(), "Installed=True(Installed) UpdateInstalled=False(ApplyingManifests) ConfigurationApplied=False(ApplyingManifests) Scaled=True(Scaled) Managed=False(ApplyingManifests) Ready=False(ApplyingManifests)"},
		"update: hook":                                       {allGood(hook), reportedUpdating(), "Installed=True(Installed) UpdateInstalled=False(HookFailed) ConfigurationApplied=False(HookFailed) Scaled=True(Scaled) Managed=False(HookFailed) Ready=False(HookFailed)"},
		"suspended":                                          {allGood(unmet), updated, "Installed=False(RequirementsUnmet) ConfigurationApplied=Unknown(RequirementsUnmet) Scaled=Unknown(RequirementsUnmet) Managed=Unknown(RequirementsUnmet) Ready=False(RequirementsUnmet)"},
		"suspended, second report":                           {allGood(unmet), afterOnce(allGood(unmet), updated), "Installed=False(RequirementsUnmet) ConfigurationApplied=Unknown(RequirementsUnmet) Scaled=Unknown(RequirementsUnmet) Managed=Unknown(RequirementsUnmet) Ready=False(RequirementsUnmet)"},
		"deleting":                                           {allGood(), deletingOf(reportedReady()), "Installed=False(Deleting) UpdateInstalled=False(Deleting) ConfigurationApplied=False(Deleting) Scaled=False(Deleting) Managed=False(Deleting) Ready=False(Deleting)"},
		"deletion before the installation":                   {fresh(), deletingOf(reportedFirst()), "Installed=False(Deleting) UpdateInstalled=False(Deleting) ConfigurationApplied=False(Deleting) Scaled=False(Deleting) Managed=False(Deleting) Ready=False(Deleting)"},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, c.want, show(Judge(c.in, c.reported)))
		})
	}
}

// TestReadiness: the readiness programs of a package affect only the condition Ready. After a
// restart, the existing conditions stay until the programs have run.
func TestReadiness(t *testing.T) {
	no := False(IsReady, ReasonReadinessProbeFailed, "hook hooks/h:ready: the store is not up")
	notAsked := Unknown(IsReady, ReasonNotAsked, "the readiness hooks have not run yet")
	for name, c := range map[string]struct {
		in       Internal
		reported Reported
		state    api.State
		message  string
		ready    metav1.ConditionStatus
	}{
		"no readiness program":                          {allGood(), reportedReady(), api.StateReady, "", metav1.ConditionTrue},
		"program reports ready":                         {allGood(True(IsReady)), reportedReady(), api.StateReady, "", metav1.ConditionTrue},
		"program reports not ready":                     {allGood(no), reportedReady(), api.StateDegraded, "The application reports that it is not ready: hook hooks/h:ready: the store is not up", metav1.ConditionFalse},
		"program reports not ready after the first run": {allGood(no), reportedFirst(), api.StateDegraded, "The application reports that it is not ready: hook hooks/h:ready: the store is not up", metav1.ConditionFalse},
		"program didn't run after the first run":        {allGood(notAsked), reportedFirst(), api.StateUpdating, "Work is in progress: the readiness hooks have not run yet", metav1.ConditionFalse},
		"program didn't run after a restart":            {allGood(notAsked), reportedReady(), api.StateReady, "", metav1.ConditionTrue},
		"workloads override the program":                {allGood(no, False(Scaled, ReasonDegraded, "Deployment web")), reportedReady(), api.StateDegraded, "Some workloads are unhealthy: Deployment web", metav1.ConditionFalse},
	} {
		t.Run(name, func(t *testing.T) {
			v := Judge(c.in, c.reported)
			assert.Equal(t, c.state, v.Summary.State)
			assert.Equal(t, c.message, v.Summary.Message)
			assert.Equal(t, c.state == api.StateReady, v.Summary.Tip == "")
			for _, reported := range v.Conditions {
				switch reported.Type {
				case ExternalReady:
					assert.Equal(t, c.ready, reported.Status)
				case ExternalInstalled:
					assert.Equal(t, metav1.ConditionTrue, reported.Status, "the application is installed")
				}
			}
		})
	}
}

// TestUninstalling: the summary names the objects that an uninstall waits for. That isn't a
// failure.
func TestUninstalling(t *testing.T) {
	going := False(ManifestsApplied, ReasonUninstalling, "waiting for the deletion of ConfigMap/x (held by a.b/c)")
	v := Judge(allGood(going), deletingOf(reportedReady()))
	assert.Equal(t, api.Summary{
		State: api.StateDeleting, Message: "The application is being removed: waiting for the deletion of ConfigMap/x (held by a.b/c)", Tip: v.Summary.Tip,
	}, v.Summary)
	unmet := False(RequirementsMet, ReasonDependencyNotEnabled, "dependency 'ingress' not enabled")
	v = Judge(allGood(unmet, going), reportedReady())
	assert.Equal(t, api.StateSuspended, v.Summary.State)
	assert.Contains(t, v.Summary.Message, "dependency 'ingress' not enabled; waiting for the deletion of ConfigMap/x (held by a.b/c)")
	assert.False(t, allGood(going).Failed(ManifestsApplied))
}

func afterOnce(in Internal, reported Reported) Reported {
	reported.Conditions = Judge(in, reported).Conditions
	return reported
}

func deletingOf(reported Reported) Reported {
	reported.Deleting = true
	return reported
}

func TestTipNamesTheApplication(t *testing.T) {
	reported := reportedReady()
	reported.Name = "demo.shop"
	tip := Judge(allGood(False(HooksProcessed, ReasonHookFailed, "bad")), reported).Summary.Tip
	assert.Contains(t, tip, `"kubectl tazuna packages snapshots demo.shop"`)
}

func TestMissingInterpreterIsNotBlamedOnThePackage(t *testing.T) {
	summary := Judge(fresh(False(Loaded, ReasonInterpreterNotFound, "no /bin/sh")), reportedFirst()).Summary
	assert.Contains(t, summary.Message, "no /bin/sh")
	assert.Contains(t, summary.Tip, "--image")
	assert.NotContains(t, summary.Tip, "invalid")
}

func TestSummaries(t *testing.T) {
	for _, c := range []struct {
		name     string
		in       Internal
		reported Reported
		want     api.State
		has      string
	}{
		{"install: Pending", allGood(TrueBecause(Pending, ReasonVersionNotFound, "no version v1")), reportedFirst(), api.StatePending, "no version v1"},
		{"install: RequirementsUnmet", fresh(False(RequirementsMet, ReasonDependencyNotEnabled, "dependency 'ingress' not enabled")), reportedFirst(), api.StatePending, "dependency 'ingress' not enabled"},
		{"install: working", fresh(True(Loaded)), reportedFirst(), api.StatePending, "RequirementsMet"},
		{"install: applying", allGood(Applying()), reportedFirst(), api.StatePending, "being applied"},
		{"install: rollout", allGood(False(Scaled, ReasonReconciling, "1 of 2")), reportedFirst(), api.StatePending, "1 of 2"},
		{"install: DownloadFailed", fresh(False(ReadyOnFilesystem, ReasonDownloadFailed, "refused")), reportedFirst(), api.StateFailed, "refused"},
		{"install: LoadFailed", fresh(False(Loaded, ReasonDependencyCycle, "a → b → a")), reportedFirst(), api.StateFailed, "DependencyCycle: a → b → a"},
		{"install: SettingsInvalid", fresh(False(Configured, ReasonSettingsInvalid, "x")), reportedFirst(), api.StateFailed, "x"},
		{"install: HookFailed", fresh(False(HooksProcessed, ReasonSyncHookFailed, "exit 1")), reportedFirst(), api.StateFailed, "SyncHookFailed: exit 1"},
		{"install: ManifestsApplyFailed", allGood(False(ManifestsApplied, ReasonApplyManifestsFailed, "denied")), reportedFirst(), api.StateFailed, "denied"},
		{"install: Degraded", allGood(False(Scaled, ReasonDegraded, "deadline")), reportedFirst(), api.StateFailed, "deadline"},
		{"update: Pending", allGood(TrueBecause(Pending, ReasonVersionNotFound, "no version v2")), reportedUpdating(), api.StateUpdating, "objects of v1.0.0 are kept"},
		{"update: DownloadFailed", allGood(False(ReadyOnFilesystem, ReasonDownloadFailed, "refused")), reportedUpdating(), api.StateUpdating, "objects of v1.0.0 are kept"},
		{"update: LoadFromFilesystemFailed", allGood(False(Loaded, ReasonLoadFailed, "bad")), reportedUpdating(), api.StateUpdating, "v2.0.0 is not installed yet"},
		{"update: SettingsInvalid", allGood(False(Configured, ReasonSettingsInvalid, "bad")), reportedUpdating(), api.StateUpdating, "bad"},
		{"update: applying", allGood(Applying()), reportedUpdating(), api.StateUpdating, "being applied"},
		{"update: HookInitializationFailed", allGood(False(HooksProcessed, ReasonHookInitializationFailed, "bad")), reportedUpdating(), api.StateFailed, "bad"},
		{"update: HookFailed", allGood(False(HooksProcessed, ReasonHookFailed, "bad")), reportedUpdating(), api.StateFailed, "bad"},
		{"update: ManifestsApplyFailed", allGood(False(ManifestsApplied, ReasonApplyManifestsFailed, "bad")), reportedUpdating(), api.StateFailed, "bad"},
		{"reconcile: filesystem first", allGood(False(ReadyOnFilesystem, ReasonDownloadFailed, "first"), False(Loaded, ReasonLoadFailed, "second")), reportedReady(), api.StateDegraded, "first"},
		{"reconcile: then load", allGood(False(Loaded, ReasonLoadFailed, "first"), False(HooksProcessed, ReasonHookFailed, "second")), reportedReady(), api.StateDegraded, "first"},
		{"reconcile: then hooks", allGood(False(HooksProcessed, ReasonHookFailed, "first"), False(ManifestsApplied, ReasonApplyManifestsFailed, "second")), reportedReady(), api.StateDegraded, "first"},
		{"reconcile: then manifests", allGood(False(ManifestsApplied, ReasonApplyManifestsFailed, "first"), False(Configured, ReasonSettingsInvalid, "second")), reportedReady(), api.StateDegraded, "first"},
		{"reconcile: then configuration", allGood(False(Configured, ReasonSettingsInvalid, "first"), False(Scaled, ReasonDegraded, "second")), reportedReady(), api.StateDegraded, "first"},
		{"reconcile: then workloads", allGood(False(Scaled, ReasonDegraded, "first")), reportedReady(), api.StateDegraded, "first"},
		{"suspended", allGood(False(RequirementsMet, ReasonDependencyNotEnabled, "dependency 'ingress' not enabled")), reportedReady(), api.StateSuspended, "dependency 'ingress' not enabled"},
		{"deleting", allGood(), deletingOf(reportedReady()), api.StateDeleting, "removed"},
		{"an unknown reason", allGood(False(ManifestsApplied, "NeverHeardOf", "")), reportedReady(), api.StateDegraded, "NeverHeardOf"},
		{"no reason", allGood(False(Scaled, "", "")), reportedReady(), api.StateDegraded, "workloads"},
		{"good", allGood(), reportedReady(), api.StateReady, ""},
		{"restart", fresh(), reportedReady(), api.StateReady, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := Judge(c.in, c.reported).Summary
			assert.Equal(t, c.want, s.State)
			assert.Contains(t, s.Message, c.has)
			if s.State == api.StateReady {
				assert.Empty(t, s.Message+s.Tip)
				return
			}
			assert.NotEmpty(t, s.Message)
			assert.NotEmpty(t, s.Tip)
		})
	}
}

// A summary is never Ready while work is in progress.
func TestNeverReadyWhileApplying(t *testing.T) {
	for _, reported := range []Reported{reportedFirst(), reportedReady(), reportedUpdating()} {
		for _, in := range []Internal{
			allGood(Applying()), allGood(False(Scaled, ReasonReconciling, "1 of 2")), allGood(Unknown(Scaled, "NoWorkloads", "none")),
		} {
			v := Judge(in, reported)
			assert.NotEqual(t, api.StateReady, v.Summary.State, "%s: %s", v.Phase, show(v))
			assert.False(t, Reported{Conditions: v.Conditions}.isTrue(ExternalReady), show(v))
		}
	}
	v := Judge(allGood(), reportedUpdating())
	assert.Equal(t, api.StateUpdating, v.Summary.State, "the conditions are about the old version")
}

func TestOldFailureIsClearedWhileApplying(t *testing.T) {
	in := allGood(False(ManifestsApplied, ReasonApplyManifestsFailed, "denied by a policy"))
	in.set(Applying())
	v := Judge(in, reportedReady())
	assert.Equal(t, api.StateUpdating, v.Summary.State)
	assert.NotContains(t, v.Summary.Message, "denied")
	assert.NotContains(t, show(v), ExternalManifestsApplyFailed)
}

func TestTimesChangeWithTheStatus(t *testing.T) {
	v := Judge(allGood(False(Scaled, ReasonDegraded, "deadline")), reportedReady())
	for _, c := range v.Conditions {
		want := before
		if slices.Contains([]string{ExternalScaled, ExternalManaged, ExternalReady}, c.Type) {
			want = now
		}
		assert.Equal(t, want, c.LastTransitionTime.Time, c.Type)
		assert.Equal(t, int64(3), c.ObservedGeneration)
	}
	for _, c := range Judge(fresh(), reportedReady()).Conditions[1:] {
		assert.Equal(t, int64(2), c.ObservedGeneration, "%s was kept from the previous status", c.Type)
	}
}

func TestJudgeIsStable(t *testing.T) {
	reported := reportedFirst()
	for _, in := range []Internal{fresh(), allGood(Applying()), allGood(), allGood(Applying()), allGood()} {
		first := Judge(in, reported)
		if reported.isTrue(ExternalInstalled) || in.Is(Scaled) && in.Is(ManifestsApplied) {
			reported.CurrentVersion = reported.WantedVersion
		}
		reported.Conditions = first.Conditions
		reported.Now = reported.Now.Add(time.Minute)
		second := Judge(in, reported)
		assert.Equal(t, show(first), show(second))
		for i := range first.Conditions {
			assert.Equal(t, first.Conditions[i].LastTransitionTime, second.Conditions[i].LastTransitionTime)
		}
	}
}

func TestLongMessagesAreTruncated(t *testing.T) {
	v := Judge(allGood(False(Scaled, ReasonDegraded, strings.Repeat("ä", maxMessage))), reportedReady())
	require.NotEmpty(t, v.Conditions)
	for _, c := range v.Conditions {
		assert.LessOrEqual(t, len(c.Message), maxMessage+8)
		assert.Equal(t, strings.ToValidUTF8(c.Message, "?"), c.Message)
	}
}

func TestApplyErrorSurvivesARestart(t *testing.T) {
	for name, reported := range map[string]Reported{"installation": reportedFirst(), "update": reportedUpdating(), "new settings": reportedReady()} {
		failed := Judge(allGood(False(ManifestsApplied, ReasonApplyManifestsFailed, "timed out")), reported)
		reported.Conditions = failed.Conditions
		for _, in := range []Internal{fresh(), allGood(Applying())} {
			assert.Equal(t, failed.Summary, Judge(in, reported).Summary, name)
		}
		reported.CurrentVersion = reported.WantedVersion
		assert.Equal(t, api.StateReady, Judge(allGood(), reported).Summary.State, name)
	}
}

func TestValuesThatNeverSettleAreReported(t *testing.T) {
	restless := False(ValuesSettled, ReasonValuesNotSettled, "hook a changes them")
	v := Judge(allGood(restless), reportedReady())
	assert.Equal(t, api.StateDegraded, v.Summary.State)
	assert.Contains(t, show(v), "ConfigurationApplied=False(ValuesNotSettled)")
	assert.Contains(t, show(v), "Ready=True")
	for _, reported := range []Reported{reportedFirst(), reportedReady()} {
		assert.Equal(t, "The application doesn't settle: hook a changes them", Judge(allGood(restless, Applying()), reported).Summary.Message)
	}
}
