package release

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// neverStarts keeps a Pod waiting for a reason that doesn't count as a failure.
const neverStarts = "standin.tazuna.dev/waiting: CreateContainerConfigError"

func job(name, annotations, pod string) string {
	return `---
apiVersion: batch/v1
kind: Job
metadata: {name: ` + name + `, labels: {packages.deckhouse.io/instance: shop}, annotations: {` + annotations + `}}
spec:
  backoffLimit: 0
  template: {metadata: {annotations: {` + pod + `}}, spec: {restartPolicy: Never, containers: [{name: c, image: job}]}}
`
}

func configMap(name, annotations string) string {
	return "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + ", annotations: {" + annotations + "}}, data: {a: b}}\n"
}

// fail runs an upgrade that must fail.
func (w *testbed) fail(text string) (Outcome, error) {
	w.t.Helper()
	out, err := w.service.Upgrade(w.t.Context(), w.request(text))
	require.Error(w.t, err)
	return out, err
}

// failWhileWaiting runs an upgrade, and calls end whenever it reports a wait for a Job.
func (w *testbed) failWhileWaiting(ctx context.Context, text string, end func()) (Outcome, error) {
	w.t.Helper()
	r := w.request(text)
	r.Progress = func(report api.Tracking) {
		if slices.Contains(jobOperations(report), "track-readiness Progressing") {
			end()
		}
	}
	out, err := w.service.Upgrade(ctx, r)
	require.Error(w.t, err)
	return out, err
}

// jobOperations returns the type and the status of the operations on Jobs.
func jobOperations(report api.Tracking) []string {
	var out []string
	for _, op := range report.Report.Operations {
		if op.Kind == "Job" {
			out = append(out, op.Type+" "+string(op.Status))
		}
	}
	return out
}

// TestTimeoutNamesUnfinishedObjects: the error names the object and its state.
func TestTimeoutNamesUnfinishedObjects(t *testing.T) {
	w := newTestbed(t)
	text := job("d8a-shop-migrate", "", neverStarts) +
		configMap("d8a-shop-later", `werf.io/weight: "5"`)
	out, err := w.failWhileWaiting(t.Context(), text, w.timeOutOnCall())
	var timeout *TimeoutError
	require.ErrorAs(t, err, &timeout)
	first, rest, _ := strings.Cut(err.Error(), "\n")
	assert.Equal(t, "install release '"+w.ns+".shop': apply timed out after 2m0s, waiting for Job "+w.ns+"/d8a-shop-migrate, ConfigMap "+w.ns+"/d8a-shop-later", first)
	assert.Contains(t, rest, "Job "+w.ns+"/d8a-shop-migrate: not ready after ", "its last state")
	assert.True(t, out.Upgraded)
	assert.False(t, out.Deployed)
	last := latest(w.history())
	assert.Equal(t, common.StatusFailed, last.Status)
	assert.Contains(t, last.Description, "timed out after 2m0s, waiting for Job "+w.ns+"/d8a-shop-migrate")

	// A failed revision doesn't block the next one, which still waits for unchanged
	// objects.
	out, err = w.failWhileWaiting(t.Context(), text, w.timeOutOnCall())
	require.ErrorAs(t, err, &timeout)
	assert.Equal(t, "1 failed, 2 failed", standing(w.history()))
	assert.Equal(t, []string{"track-readiness Failed"}, jobOperations(out.Tracking), "the Job doesn't change, it is only tracked")
	w.upgrade(job("d8a-shop-migrate", "", "") + configMap("d8a-shop-later", ""))
	assert.Equal(t, "1 failed, 2 failed, 3 deployed", standing(w.history()))
	w.uninstall()
	assert.Nil(t, w.get("batch/v1", "Job", "d8a-shop-migrate"))
}

// TestFieldsRemovedFromTemplatesAreRemoved: this includes fields that another tool wrote
// from the same templates, such as kubectl apply without --server-side.
func TestFieldsRemovedFromTemplatesAreRemoved(t *testing.T) {
	w := newTestbed(t)
	for _, o := range load(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, labels: {x: "1"}, annotations: {`+w.marks()+`}}, data: {a: "1", gone: "1"}}`) {
		u := o.Unstructured()
		u.SetNamespace(w.ns)
		_, err := w.client.Create(t.Context(), w.mapping("v1", "ConfigMap"), u.Object, cluster.WriteOptions{Manager: "kubectl-client-side-apply"})
		require.NoError(t, err)
	}
	w.upgrade(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, labels: {x: "1"}}, data: {a: "1", gone: "1"}}`)
	w.upgrade(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config}, data: {a: "1"}}`)
	live := w.get("v1", "ConfigMap", "d8a-shop-config")
	data, _, _ := unstructured.NestedStringMap(live.Object, "data")
	assert.Equal(t, map[string]string{"a": "1"}, data)
	assert.NotContains(t, live.GetLabels(), "x")
}

// TestInterruptedReleaseIsFailed: the revision is marked as failed with the cause, even
// though the context has ended.
func TestInterruptedReleaseIsFailed(t *testing.T) {
	w := newTestbed(t)
	ctx, cancel := context.WithCancelCause(t.Context())
	superseded := errors.New("update superseded")
	_, err := w.failWhileWaiting(ctx, job("d8a-shop-migrate", "", neverStarts), func() { cancel(superseded) })
	require.ErrorIs(t, err, superseded)
	assert.Contains(t, err.Error(), "install release '"+w.ns+".shop': update superseded")
	assert.Equal(t, "1 failed", standing(w.history()))
}

// TestInterruptedWaitIsNotCompleted: an unchanged object has no change to report, but it isn't ready.
func TestInterruptedWaitIsNotCompleted(t *testing.T) {
	w := newTestbed(t)
	text := job("d8a-shop-migrate", "", neverStarts)
	for _, want := range [][]string{{"create Completed", "track-readiness Canceled"}, {"track-readiness Canceled"}} {
		ctx, cancel := context.WithCancel(t.Context())
		out, _ := w.failWhileWaiting(ctx, text, cancel)
		assert.Equal(t, want, jobOperations(out.Tracking))
	}
}

// TestUnfinishedRevisionsBlockNothing: an upgrade continues after a crashed one.
func TestUnfinishedRevisionsBlockNothing(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config + configMap("d8a-shop-old", ""))
	crashed := *latest(w.history())
	crashed.Number, crashed.Status = 2, common.StatusPendingUpgrade
	crashed.Objects = append(crashed.Objects, load(t, configMap("d8a-shop-new", ""))...)
	require.NoError(t, w.record().add(t.Context(), &crashed))
	w.make(configMap("d8a-shop-new", "meta.helm.sh/release-name: "+w.ns+".shop, meta.helm.sh/release-namespace: "+w.ns), fieldManager)

	out := w.upgrade(config)
	assert.Equal(t, "the last revision, 2, is pending-upgrade", out.Why)
	assert.Equal(t, "1 superseded, 2 failed, 3 deployed", standing(w.history()))
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-old"))
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-new"), "the objects of the crashed run are deleted")

	w.mark(common.StatusUninstalling)
	out = w.upgrade(configMap("d8a-shop-other", ""))
	assert.Equal(t, "1 deployed", standing(w.history()), "the interrupted uninstallation is completed first")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
	assert.Equal(t, 1, out.Revision)
}

// TestHistoryLimitCountsFailedRevisions: ten revisions are kept, including failed ones. The
// deployed one always stays.
func TestHistoryLimitCountsFailedRevisions(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	for n := 2; n <= 11; n++ {
		r := *latest(w.history())
		r.Number, r.Status = n, common.StatusFailed
		require.NoError(t, w.record().add(t.Context(), &r))
	}
	require.NoError(t, w.record().deleteOldest(t.Context(), DefaultHistory))
	history := w.history()
	require.Len(t, history, DefaultHistory)
	assert.Equal(t, "1 deployed", standing(history[:1]))
	assert.Equal(t, 11, latest(history).Number)
	w.upgrade(config)
	history = w.history()
	require.Len(t, history, DefaultHistory)
	assert.True(t, latest(history).Deployed())
}

// TestPolicies covers objects that are kept, deleted or skipped.
func TestPolicies(t *testing.T) {
	w := newTestbed(t)
	kept := configMap("d8a-shop-helm", "helm.sh/resource-policy: keep") +
		configMap("d8a-shop-werf", "werf.io/resource-policy: 'skip-delete'") +
		configMap("d8a-shop-anyone", "werf.io/ownership: anyone") +
		configMap("d8a-shop-once", "werf.io/deploy-on: install, werf.io/ownership: anyone")
	claim := "---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: d8a-shop-data}, spec: {accessModes: [ReadWriteOnce], storageClassName: standin, resources: {requests: {storage: 1Gi}}}}\n"
	rest := config + claim + configMap("d8a-shop-frozen", "werf.io/resource-policy: skip-update") + configMap("d8a-shop-never", "werf.io/resource-policy: skip-create")
	w.upgrade(kept + rest)
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-never"))
	annotations := w.get("v1", "ConfigMap", "d8a-shop-config").GetAnnotations()
	assert.Equal(t, w.ns+".shop", annotations[helm.ReleaseNameAnnotation])
	assert.Empty(t, w.get("v1", "ConfigMap", "d8a-shop-anyone").GetAnnotations()[helm.ReleaseNameAnnotation])

	out := w.upgrade(strings.ReplaceAll(rest, "a: b", "a: c"))
	assert.True(t, out.Upgraded)
	data, _, _ := unstructured.NestedString(w.get("v1", "ConfigMap", "d8a-shop-frozen").Object, "data", "a")
	assert.Equal(t, "b", data)
	assert.False(t, w.upgrade(strings.ReplaceAll(rest, "a: b", "a: c")).Upgraded, "an object that isn't created doesn't count as missing")

	w.make(configMap("d8a-shop-frozen", "meta.helm.sh/release-name: other, meta.helm.sh/release-namespace: "+w.ns), "other")
	w.uninstall()
	for _, name := range []string{"helm", "werf", "anyone", "once"} {
		assert.NotNil(t, w.get("v1", "ConfigMap", "d8a-shop-"+name), name)
	}
	assert.NotNil(t, w.get("v1", "ConfigMap", "d8a-shop-frozen"), "another owner has taken over the object")
	assert.Nil(t, w.get("v1", "PersistentVolumeClaim", "d8a-shop-data"), "volume claims are deleted with the release")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
}

// TestStagesAndHooks covers the stages of hooks, their weights and delete policies.
func TestStagesAndHooks(t *testing.T) {
	w := newTestbed(t)
	hook := func(name, events, more string) string {
		return job(name, "helm.sh/hook: '"+events+"'"+more, "")
	}
	text := config + deployment("d8a-shop-web", "werf.io/weight: '2'") + configMap("d8a-shop-first", "werf.io/weight: '-1'") +
		hook("d8a-shop-before", "pre-install,post-upgrade", ", helm.sh/hook-delete-policy: 'before-hook-creation'") +
		hook("d8a-shop-once", "pre-install", ", helm.sh/hook-delete-policy: 'hook-succeeded'") +
		hook("d8a-shop-goodbye", "pre-delete", "")
	w.upgrade(text)
	before := w.get("batch/v1", "Job", "d8a-shop-before")
	require.NotNil(t, before)
	assert.Nil(t, w.get("batch/v1", "Job", "d8a-shop-once"), "the successful hook is deleted")
	assert.Nil(t, w.get("batch/v1", "Job", "d8a-shop-goodbye"))
	last := w.reports[len(w.reports)-1]
	assert.Zero(t, last.Remaining)
	place := map[string]int{}
	for i, op := range last.Report.Operations {
		assert.Equal(t, api.OperationCompleted, op.Status, op.ID)
		place[op.ID] = i
	}
	for _, op := range last.Report.Operations {
		for _, id := range op.DependsOn {
			assert.Contains(t, place, id, op.ID)
		}
	}
	created := func(apiVersion, kind, name string) time.Time {
		return w.get(apiVersion, kind, name).GetCreationTimestamp().Time
	}
	assert.False(t, created("v1", "ConfigMap", "d8a-shop-first").Before(before.GetCreationTimestamp().Time))
	assert.False(t, created("apps/v1", "Deployment", "d8a-shop-web").Before(created("v1", "ConfigMap", "d8a-shop-config")))

	w.upgrade(strings.Replace(text, `"1"`, `"2"`, 1))
	again := w.get("batch/v1", "Job", "d8a-shop-before")
	require.NotNil(t, again)
	assert.NotEqual(t, before.GetUID(), again.GetUID(), "the hook runs again for its second event")

	w.uninstall() // the hook runs first, then the objects are deleted
	assert.NotNil(t, w.get("batch/v1", "Job", "d8a-shop-goodbye"))
	assert.NotNil(t, w.get("batch/v1", "Job", "d8a-shop-before"), "the uninstallation keeps hooks of other events")
	assert.Nil(t, w.get("apps/v1", "Deployment", "d8a-shop-web"))
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
}

// TestDeletionsComeLast: an object with the delete policy succeeded exists until everything
// else is done.
func TestDeletionsComeLast(t *testing.T) {
	w := newTestbed(t)
	seen := false
	r := w.request(job("d8a-shop-task", "werf.io/delete-policy: succeeded", "") +
		deployment("d8a-shop-web", "werf.io/deploy-dependency-task: 'state=ready,kind=Job'"))
	r.Progress = func(report api.Tracking) {
		for _, op := range report.Report.Operations {
			if op.Kind == "Deployment" && op.Status == api.OperationCompleted && !seen {
				seen = true
				assert.NotNil(t, w.get("batch/v1", "Job", "d8a-shop-task"))
			}
		}
	}
	_, err := w.service.Upgrade(t.Context(), r)
	require.NoError(t, err)
	assert.True(t, seen)
	assert.Nil(t, w.get("batch/v1", "Job", "d8a-shop-task"))
	assert.False(t, w.upgrade(job("d8a-shop-task", "werf.io/delete-policy: succeeded", "")+
		deployment("d8a-shop-web", "werf.io/deploy-dependency-task: 'state=ready,kind=Job'")).Upgraded, "it is not missing")
}

// TestHookThatNeedsALaterObject: the upgrade fails before it writes anything.
func TestHookThatNeedsALaterObject(t *testing.T) {
	w := newTestbed(t)
	needs := strings.Replace(job("d8a-shop-before", "helm.sh/hook: pre-install", ""), "image: job}", "image: job, envFrom: [{configMapRef: {name: d8a-shop-config}}]}", 1)
	_, err := w.fail(config + needs)
	assert.ErrorContains(t, err, "Job.batch "+w.ns+"/d8a-shop-before is deployed in stage pre and its Pods need ConfigMap "+w.ns+"/d8a-shop-config, which is created only in stage main")
	assert.Empty(t, w.history())
	w.make(configMap("d8a-shop-config", w.marks()), "user")
	w.upgrade(config + needs) // the object already exists
}

// TestFailModes: an ignored failure causes a warning.
func TestFailModes(t *testing.T) {
	w := newTestbed(t)
	broken := func(mode string) string {
		return job("d8a-shop-task", "werf.io/fail-mode: "+mode, `standin.tazuna.dev/fail: "1"`)
	}
	later := configMap("d8a-shop-later", "werf.io/weight: '1'")
	_, err := w.fail(broken("FailWholeDeployProcessImmediately") + later)
	assert.ErrorContains(t, err, "Job "+w.ns+"/d8a-shop-task: ")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-later"))

	w.delete("batch/v1", "Job", "d8a-shop-task")
	_, err = w.fail(broken("HopeUntilEndOfDeployProcess") + later)
	assert.ErrorContains(t, err, "Job "+w.ns+"/d8a-shop-task: ")
	assert.NotNil(t, w.get("v1", "ConfigMap", "d8a-shop-later"))

	w.delete("batch/v1", "Job", "d8a-shop-task")
	out := w.upgrade(broken("IgnoreAndContinueDeployProcess") + later)
	assert.True(t, out.Deployed)
	assert.Contains(t, strings.Join(out.Warnings, "\n"), "Job.batch "+w.ns+"/d8a-shop-task failed, but its annotation werf.io/fail-mode ignores the failure")
}

// TestFinalizerHoldsUninstall: the uninstall times out and names the object and its
// finalizer. The next call continues.
func TestFinalizerHoldsUninstall(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	w.make(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, finalizers: [example.com/hold]}}`, "holder")
	timeOut := w.timeOutOnCall()
	want := "ConfigMap " + w.ns + "/d8a-shop-config (held by finalizer example.com/hold)"
	var reported string // the last report before the timeout
	err := w.service.Uninstall(t.Context(), w.ns, "shop", func(waiting []Waiting) {
		if reported = Names(waiting); reported == want {
			timeOut()
		}
	})
	assert.Equal(t, want, reported)
	require.ErrorContains(t, err, "uninstall release '"+w.ns+".shop': not done after 2m0s, waiting for ConfigMap "+w.ns+"/d8a-shop-config")
	assert.ErrorContains(t, err, "example.com/hold")
	assert.Equal(t, "1 uninstalling", standing(w.history()))
	w.make(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config}}`, "holder")
	w.uninstall()
	assert.Empty(t, w.history())
}

// TestDependencyAcrossStages: a dependency on an object of a later stage has no effect and
// causes a warning. A higher weight is no obstacle.
func TestDependencyAcrossStages(t *testing.T) {
	w := newTestbed(t)
	out := w.upgrade(configMap("d8a-shop-a", "werf.io/deploy-dependency-x: 'state=ready,kind=Job'") +
		configMap("d8a-shop-b", "werf.io/deploy-dependency-x: 'state=present,name=d8a-shop-c'") + configMap("d8a-shop-c", "werf.io/weight: '3'") +
		job("d8a-shop-after", "helm.sh/hook: post-install", ""))
	text := strings.Join(out.Warnings, "\n")
	assert.Contains(t, text, "ConfigMap "+w.ns+"/d8a-shop-a: deploy-dependency-x has no effect: it matches no other object of the same stage")
	assert.NotContains(t, text, "d8a-shop-b")
}

// TestExternalDependency: several objects may depend on the same external object, and one
// object on several.
func TestExternalDependency(t *testing.T) {
	w := newTestbed(t)
	on := "db.external-dependency.werf.io/resource: 'configmaps.v1/db', cache.external-dependency.werf.io/resource: 'ConfigMap/cache'"
	r := w.request(configMap("d8a-shop-a", on) + configMap("d8a-shop-b", on))
	made := map[string]bool{}
	r.Progress = func(report api.Tracking) {
		for _, op := range report.Report.Operations {
			if name := op.Name[strings.LastIndex(op.Name, "/")+1:]; op.Type == opWaitExternal && op.Status == api.OperationProgressing && !made[name] {
				made[name] = true
				assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-a"))
				w.make("{apiVersion: v1, kind: ConfigMap, metadata: {name: "+name+"}}", "other-user")
			}
		}
	}
	_, err := w.service.Upgrade(t.Context(), r)
	require.NoError(t, err)
	assert.Equal(t, map[string]bool{"db": true, "cache": true}, made)
	assert.False(t, w.get("v1", "ConfigMap", "d8a-shop-a").GetCreationTimestamp().Time.Before(w.get("v1", "ConfigMap", "db").GetCreationTimestamp().Time))
}

// watchHook is a cluster that calls a function before it opens a watch.
type watchHook struct {
	Cluster
	before func()
}

func (h watchHook) Watch(ctx context.Context, m cluster.Mapping, namespace string, o cluster.ListOptions) (watch.Interface, error) {
	h.before()
	return h.Cluster.Watch(ctx, m, namespace, o)
}

func TestTimeoutNamesMissingExternalObject(t *testing.T) {
	w := newTestbed(t)
	w.service.Cluster = watchHook{w.client, w.timeOutOnCall()} // the watch starts after the object wasn't found
	_, err := w.fail(configMap("d8a-shop-a", "no.external-dependency.werf.io/resource: 'secret/none'"))
	require.ErrorContains(t, err, "waiting for external object secret/none")
	assert.ErrorContains(t, err, "not found")
}

// TestOnlyOwnManagersAreTakenOver: a field that is no longer in the templates is removed even
// if Helm applied it first. Fields of other field managers stay.
func TestOnlyOwnManagersAreTakenOver(t *testing.T) {
	w := newTestbed(t)
	w.make(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, labels: {x: "1"}, annotations: {`+w.marks()+`}}, data: {a: "1", gone: "1"}}`, "helm")
	w.make(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config}, data: {foreign: "1"}}`, "operator")
	w.upgrade(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, labels: {x: "1"}}, data: {a: "1", gone: "1"}}`)
	w.upgrade(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config}, data: {a: "2"}}`)
	live := w.get("v1", "ConfigMap", "d8a-shop-config")
	data, _, _ := unstructured.NestedStringMap(live.Object, "data")
	assert.Equal(t, map[string]string{"a": "2", "foreign": "1"}, data)
	assert.NotContains(t, live.GetLabels(), "x")
}

func TestNullFieldsAreOmitted(t *testing.T) {
	w := newTestbed(t)
	text := `{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, labels: null}, data: {a: "1", foo: null}}`
	w.upgrade(text)
	data, _, _ := unstructured.NestedStringMap(w.get("v1", "ConfigMap", "d8a-shop-config").Object, "data")
	assert.Equal(t, map[string]string{"a": "1"}, data)
	assert.False(t, w.upgrade(text).Upgraded)
}

// TestOneInvalidLabelDropsNoOther: the error names the object, and no label is silently
// dropped.
func TestOneInvalidLabelDropsNoOther(t *testing.T) {
	w := newTestbed(t)
	_, err := w.fail(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config, labels: {good: "1", bad: "not a label"}}, data: {}}`)
	assert.ErrorContains(t, err, "ConfigMap "+w.ns+"/d8a-shop-config: ")
	assert.ErrorContains(t, err, "label")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
}

func TestNoSecretInProgressAndErrors(t *testing.T) {
	w := newTestbed(t)
	secret := `{apiVersion: v1, kind: Secret, metadata: {name: d8a-shop-key, labels: {bad: "hunter22 is no label"}}, stringData: {password: hunter22}}`
	_, err := w.fail(secret)
	assert.NotContains(t, err.Error(), "hunter22")
	assert.NotContains(t, fmt.Sprint(w.reports), "hunter22")
	assert.NotContains(t, latest(w.history()).Description, "hunter22")
}

// TestReplicasOnCreation: spec.replicas is set only when the object is created.
func TestReplicasOnCreation(t *testing.T) {
	w := newTestbed(t)
	text := deployment("d8a-shop-web", "werf.io/replicas-on-creation: '2'")
	replicas := func() int64 {
		n, _, _ := unstructured.NestedInt64(w.get("apps/v1", "Deployment", "d8a-shop-web").Object, "spec", "replicas")
		return n
	}
	w.upgrade(text)
	assert.EqualValues(t, 2, replicas())
	w.make(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: d8a-shop-web}, spec: {replicas: 3}}`, "autoscaler")
	w.upgrade(strings.Replace(text, "image: web", "image: web2", 1))
	assert.EqualValues(t, 3, replicas())
}

// TestMaintenance: one apply adds the label, then nothing is applied. The release records
// the maintenance.
func TestMaintenance(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	r := w.request(strings.Replace(config, "packages.deckhouse.io/instance: shop", `packages.deckhouse.io/instance: shop, maintenance.deckhouse.io/no-resource-reconciliation: ""`, 1))
	r.Maintenance = true
	out, err := w.service.Upgrade(t.Context(), r)
	require.NoError(t, err)
	assert.True(t, out.Upgraded)
	assert.Contains(t, w.get("v1", "ConfigMap", "d8a-shop-config").GetLabels(), api.LabelMaintenance)
	w.delete("v1", "ConfigMap", "d8a-shop-config")
	r.Objects[0].Body["data"] = map[string]any{"a": "other settings"}
	restarted := &Service{Cluster: w.client, KeyNamespace: w.ns}
	out, err = restarted.Upgrade(t.Context(), r)
	require.NoError(t, err)
	assert.False(t, out.Upgraded)
	assert.Equal(t, "the application is in maintenance", out.Why)
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
	assert.True(t, w.upgrade(config).Upgraded)
	assert.NotContains(t, w.get("v1", "ConfigMap", "d8a-shop-config").GetLabels(), api.LabelMaintenance)
}

// TestImmutable: a Job is recreated by default, other objects only if an annotation requests it.
func TestImmutable(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(job("d8a-shop-task", "", ""))
	before := w.get("batch/v1", "Job", "d8a-shop-task").GetUID()
	w.upgrade(strings.Replace(job("d8a-shop-task", "", ""), "image: job", "image: job2", 1))
	assert.NotEqual(t, before, w.get("batch/v1", "Job", "d8a-shop-task").GetUID())

	fixed := func(annotations, value string) string {
		return "---\n{apiVersion: v1, kind: ConfigMap, immutable: true, metadata: {name: d8a-shop-fixed, annotations: {" + annotations + "}}, data: {a: '" + value + "'}}\n"
	}
	w.upgrade(fixed("", "1"))
	_, err := w.fail(fixed("", "2"))
	assert.ErrorContains(t, err, "ConfigMap "+w.ns+"/d8a-shop-fixed: ")
	assert.True(t, latest(w.history()).Deployed(), "the release has no new revision")
	w.upgrade(fixed("werf.io/delete-policy: before-creation-if-immutable", "2"))
	_, err = w.fail(fixed("werf.io/delete-policy: 'before-creation-if-immutable', werf.io/resource-policy: skip-delete, werf.io/weight: x", "3"))
	assert.ErrorContains(t, err, `annotation werf.io/weight: wanted a whole number; found "x"`)
}

// TestForeignReleasesAreLeftAlone: the cleanup at the start ignores releases of others.
func TestForeignReleasesAreLeftAlone(t *testing.T) {
	w := newTestbed(t)
	body, err := encode(&Revision{Namespace: w.ns, Name: w.ns + ".other", Number: 1, Status: common.StatusDeployed, Package: "x", Version: "1"}, 0)
	require.NoError(t, err)
	delete(body["metadata"].(map[string]any)["labels"].(map[string]any), api.AnnotationManagedBy)
	_, err = w.client.Create(t.Context(), secrets(), body, clusterWrite())
	require.NoError(t, err)
	found, err := w.service.Installed(t.Context())
	require.NoError(t, err)
	for _, f := range found {
		assert.NotEqual(t, w.ns+".other", f.Name)
	}
}

// TestReleaseOfHelm: an upgrade takes over a release of Helm. Its objects aren't recreated,
// and removed ones are deleted. Helm can then manage the release again.
func TestReleaseOfHelm(t *testing.T) {
	w := newTestbed(t)
	name, dir := w.ns+".shop", t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "templates"), 0o755))
	write := func(file, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600))
	}
	write("Chart.yaml", "{apiVersion: v2, name: store, version: 0.1.0}\n")
	write("templates/a.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: d8a-shop-config, labels: {x: a}}\ndata: {n: \"1\", gone: \"1\"}\n")
	write("templates/b.yaml", configMap("d8a-shop-old", ""))
	w.helm("install", name, dir)
	before := w.get("v1", "ConfigMap", "d8a-shop-config")
	require.NotNil(t, before)

	out := w.upgrade("---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config}, data: {a: '2'}}\n")
	assert.Equal(t, 2, out.Revision)
	after := w.get("v1", "ConfigMap", "d8a-shop-config")
	assert.Equal(t, before.GetUID(), after.GetUID())
	data, _, _ := unstructured.NestedStringMap(after.Object, "data")
	assert.Equal(t, map[string]string{"a": "2"}, data)
	assert.NotContains(t, after.GetLabels(), "x")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-old"))

	assert.Contains(t, w.helm("history", name), "superseded")
	w.helm("rollback", name, "1", "--force-conflicts")
	assert.NotNil(t, w.get("v1", "ConfigMap", "d8a-shop-old"), "helm can restore all objects of the earlier revision")
	w.helm("uninstall", name)
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
	assert.True(t, w.upgrade(config).Deployed, "the next upgrade applies again")
}

// TestUnchangedObjectsDoNotBlockDeletions: an unchanged object that isn't ready doesn't block
// deletions.
func TestUnchangedObjectsDoNotBlockDeletions(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config + deployment("d8a-shop-web", ""))
	w.make(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: d8a-shop-web}, spec: {template: {metadata: {annotations: {standin.tazuna.dev/waiting: ImagePullBackOff}}}}}`, "other-user")
	out := w.upgrade(deployment("d8a-shop-web", ""))
	assert.True(t, out.Deployed)
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
}
