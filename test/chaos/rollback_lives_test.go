package chaos

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// TestRollbacksUndoOnlyTheRelease plays lives of a shop: releases, edits by hand, lost answers, rollbacks, undos, reverts and
// retries. It only compares live objects with the descriptions of the releases. After each rollback or undo, and each printed
// step, no Job has run again, both workloads serve, the database has its PVC, no old password has returned unasked, and the
// edit stays. Exit code 0 means that the fields of the release are back, and that each Pod has the live token.
//
//nolint:tparallel // the tests of this package start their control planes in turn
func TestRollbacksUndoOnlyTheRelease(t *testing.T) {
	p := startPlane(t)
	seed, steps := readSteps(t, 30)
	for i := range uint64(3) {
		t.Run(fmt.Sprint("life ", i), func(t *testing.T) {
			t.Parallel()
			m := &life{testbed: newTestbed(t, p, fmt.Sprint("life", i)), t: t, random: rand.New(rand.NewPCG(seed, i)), good: firstRelease()}
			m.tokens = map[types.UID]string{}
			m.mustDeploy(m.good)
			m.claim = m.readUID("", "persistentvolumeclaims")
			for number := range steps / 10 {
				m.playIncident(number + 1)
			}
		})
	}
}

// life is a shop with the release that ran last without a fault.
type life struct {
	*testbed
	t      *testing.T
	random *rand.Rand
	good   release
	// claim is the uid of the PVC.
	claim string
	// tokens has the value with which each Pod has started.
	tokens map[types.UID]string
}

// promise has what a rollback or an undo must leave. job is a uid.
type promise struct{ job, password, tuning string }

func (m *life) playIncident(number int) {
	if m.random.IntN(2) == 0 {
		m.changeOnlyAHook(number)
	}
	bad := m.good.next(m.random, number)
	isAtomic := m.random.IntN(3) == 0
	bad.breaks = pick(m.random, []string{"web", "migration", "", ""})
	if isAtomic && bad.breaks == "" {
		bad.breaks = "web"
	}
	if bad.breaks == "migration" {
		bad.migration = number
	}
	m.t.Logf("from %#v\nto %#v, atomic: %t", m.good, bad, isAtomic)
	if isAtomic {
		m.undo(bad)
	} else {
		m.rollBack(bad)
	}
	if m.random.IntN(2) == 0 {
		m.revert()
		return
	}
	bad.breaks = ""
	m.retry(bad)
}

// retry deploys the mended release. Its Job only runs if the good release had another one.
func (m *life) retry(r release) {
	job := m.readUID("batch", "jobs")
	m.mustDeploy(r)
	m.requireRelease(r)
	if r.migration == m.good.migration {
		require.Equal(m.t, job, m.readUID("batch", "jobs"), "a Job that has run doesn't run again")
	} else {
		require.Equal(m.t, fmt.Sprint("migrate:", r.migration), readImage(m.listLive(m.t, "batch", "jobs")[0]), "a retry runs its Job")
	}
	m.good = r
}

// changeOnlyAHook checks that the rollback of such a release doesn't reach the one before.
func (m *life) changeOnlyAHook(number int) {
	m.good.notice = number
	m.mustDeploy(m.good)
	end := m.prepare(m.t, "rollback", m.id, "-n", m.id, "--yes").run(m.t)
	require.Equal(m.t, 3, end.code, end.text)
	require.NotRegexp(m.t, nextRollback, end.text)
	m.requireRelease(m.good)
}

// undoWithKubectl is what a person on call may do first.
func (m *life) undoWithKubectl(bad release) {
	if bad.web == m.good.web && bad.breaks != "migration" && bad.hasQuota == m.good.hasQuota {
		m.callTool(m.t, "kubectl", "rollout", "undo", "deployment/"+bad.web)
		m.callTool(m.t, "kubectl", "rollout", "status", "deployment/"+bad.web, "--timeout", "60s")
		m.checkTokens(outcome{code: 1})
	}
}

// checkTokens gives the new Pods the live token, since a run writes it before it starts Pods.
func (m *life) checkTokens(end outcome) {
	live := ""
	for _, u := range m.listLive(m.t, "", "secrets") {
		if u.GetName() == "mail" {
			live = fields.TextAt(u.Object, "data", "token")
		}
	}
	for _, pod := range m.awaitTokenReaders() {
		m.tokens[pod.GetUID()] = cmp.Or(m.tokens[pod.GetUID()], live)
		require.True(m.t, end.code != 0 || m.tokens[pod.GetUID()] == live, "Pod %s has an old token:\n%s", pod.GetName(), end.text)
	}
}

// awaitTokenReaders returns the Pods that read the token. It first waits for those of deleted Deployments to terminate,
// since Kubernetes deletes them in the background.
func (m *life) awaitTokenReaders() (readers []unstructured.Unstructured) {
	require.EventuallyWithT(m.t, func(t *assert.CollectT) {
		var names []string
		for _, w := range m.listWorkloads() {
			names = append(names, w.GetName())
		}
		readers = nil
		for _, pod := range m.listLive(m.t, "", "pods") {
			if app := pod.GetLabels()["app"]; pod.GetDeletionTimestamp() == nil && (app == "mailer" || strings.HasPrefix(app, "web")) {
				assert.Contains(t, names, app, "Pod %s outlives its Deployment", pod.GetName())
				readers = append(readers, pod)
			}
		}
	}, 30*time.Second, 200*time.Millisecond)
	return readers
}

func (m *life) undo(bad release) {
	job := m.readUID("batch", "jobs")
	hasNewJob := readImage(m.listLive(m.t, "batch", "jobs")[0]) != fmt.Sprint("migrate:", bad.migration) && bad.migration != m.good.migration
	end := m.deploy(bad, "--atomic")
	require.Equal(m.t, 1, end.code, end.text)
	require.Contains(m.t, end.text, "changes of the run were rolled back")
	if hasNewJob || bad.host != m.good.host {
		require.Contains(m.t, end.text, "the other changes of the run were rolled back", "a Job or a hook has written")
	}
	if hasNewJob {
		job = m.readUID("batch", "jobs")
		require.Equal(m.t, fmt.Sprint("migrate:", bad.migration), readImage(m.listLive(m.t, "batch", "jobs")[0]), end.text)
	}
	m.requireKept(promise{job: job, password: m.good.formatPassword(), tuning: "30"}, end)
	m.requireRelease(m.good)
}

// rollBack follows the printed steps until one succeeds.
func (m *life) rollBack(bad release) {
	end := m.deploy(bad)
	require.Equal(m.t, bad.breaks != "", end.code != 0, end.text)
	m.awaitAutoscalers()
	if m.random.IntN(2) == 0 {
		m.undoWithKubectl(bad)
	}
	m.callTool(m.t, "kubectl", "patch", "configmap", "settings", "-p", `{"data":{"tuning":"60"}}`)
	want := promise{job: m.readUID("batch", "jobs"), password: bad.formatPassword(), tuning: "60"}
	args := []string{"rollback", m.id, "-n", m.id}
	if m.random.IntN(2) == 0 {
		args = append(args, "--keep-current-secrets")
	}
	for range maxAdvisedSteps {
		end = m.prepare(m.t, append(args, "--yes", "--timeout", "60s")...).run(m.t)
		m.t.Logf("%s: exit code %d", args, end.code)
		m.checkTokens(end)
		if end.code == 0 && slices.Contains(args, "--restore-secrets") {
			want.password = m.good.formatPassword()
		}
		m.requireKept(want, end)
		if end.code == 0 {
			m.requireRelease(m.good)
			return
		}
		require.Equal(m.t, 3, end.code, end.text)
		step := nextRollback.FindStringSubmatch(end.text)
		require.NotNil(m.t, step, "a refusal names a step:\n%s", end.text)
		args = strings.Fields(strings.ReplaceAll(step[1], "'", ""))
	}
	require.FailNow(m.t, "the printed steps don't end", end.text)
}

// awaitAutoscalers waits for the first action of each new autoscaler, which comes after 15 seconds. Between the plan of a
// rollback and its write, that action would fail the run.
func (m *life) awaitAutoscalers() {
	isNew := func(u unstructured.Unstructured) bool {
		return u.GetAnnotations()["autoscaling.alpha.kubernetes.io/conditions"] == "" // autoscaling/v1 has no such field
	}
	require.EventuallyWithT(m.t, func(t *assert.CollectT) {
		assert.False(t, slices.ContainsFunc(m.listLive(m.t, "autoscaling", "horizontalpodautoscalers"), isNew))
	}, time.Minute, 200*time.Millisecond, "an autoscaler has no conditions")
}

var nextRollback = regexp.MustCompile(`(?m)^Next: kubectl.tazuna (rollback .*)$`)

// revert applies the files of the restored release.
func (m *life) revert() {
	job := m.readUID("batch", "jobs")
	m.mustDeploy(m.good)
	require.Equal(m.t, job, m.readUID("batch", "jobs"), "a revert runs no Job")
	m.requireRelease(m.good)
}

// deploy loses the answer to one write in half of the runs.
func (m *life) deploy(r release, flags ...string) outcome {
	require.NoError(m.t, os.MkdirAll(filepath.Join(m.home, "shop", "templates"), 0o700))
	m.write(m.t, "shop/Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0}")
	m.write(m.t, "shop/templates/all.yaml", r.String())
	timeout := "90s"
	if r.breaks == "web" {
		timeout = "12s"
	}
	accepted := "--fail-on=-undone-rollback,-restart"
	run := m.prepare(m.t, append([]string{
		"apply", m.id, "--chart", filepath.Join(m.home, "shop"), "-n", m.id, "--yes", "--prune", "--recreate", accepted, "--wait-timeout", timeout,
	}, flags...)...)
	if m.random.IntN(2) == 0 {
		m.fault(m.t, run.agent, "resource=configmaps,name=settings,verb=patch,dry-run=false,nth=1", "--cut-after")
	}
	time.Sleep(time.Second) // Kubernetes stores times in seconds
	end := run.run(m.t)
	m.checkTokens(end)
	return end
}

// mustDeploy overwrites the edit by hand that a rollback has left.
func (m *life) mustDeploy(r release) {
	end := m.deploy(r, "--fail-on=-drift")
	require.Equal(m.t, 0, end.code, end.text)
}

func (m *life) requireKept(want promise, end outcome) {
	require.Equal(m.t, want.job, m.readUID("batch", "jobs"), "no Job runs again:\n%s", end.text)
	require.Equal(m.t, m.claim, m.readUID("", "persistentvolumeclaims"), end.text)
	require.Contains(m.t, m.readSetting("settings", "db.yaml"), want.password, end.text)
	require.Equal(m.t, want.tuning, m.readSetting("settings", "tuning"), end.text)
	require.EventuallyWithT(m.t, func(t *assert.CollectT) {
		var serving []string
		for _, w := range m.listWorkloads() {
			ready, _, _ := unstructured.NestedInt64(w.Object, "status", "readyReplicas")
			if ready > 0 {
				serving = append(serving, strings.Split(readImage(w), ":")[0])
			}
		}
		assert.Subset(t, serving, []string{"web", "db"})
	}, 30*time.Second, 200*time.Millisecond, end.text)
}

// requireRelease compares the cluster with a release, apart from the Job and the password.
func (m *life) requireRelease(r release) {
	var workloads []string
	for _, w := range m.listWorkloads() {
		workloads = append(workloads, fmt.Sprintf("%s %s %s", w.GetKind(), w.GetName(), readImage(w)))
		replicas, _, _ := unstructured.NestedInt64(w.Object, "spec", "replicas")
		require.True(m.t, replicas == 1 || r.hasAutoscaler, "%s has %d replicas", w.GetName(), replicas)
	}
	want := []string{fmt.Sprintf("Deployment %s web:%d", r.web, r.image), r.dbKind + " " + r.db + " db:1", "Deployment mailer mailer:1"}
	require.ElementsMatch(m.t, want, workloads)
	require.Equal(m.t, fmt.Sprint("host", r.host), m.readSetting("hooked", "host"))
	require.Contains(m.t, m.readSetting("settings", "db.yaml"), fmt.Sprintf("release: %d\n", r.image))
	require.Equal(m.t, r.hasQuota, len(m.listLive(m.t, "", "resourcequotas")) > 0, "the quota")
	require.Equal(m.t, r.hasAutoscaler, len(m.listLive(m.t, "autoscaling", "horizontalpodautoscalers")) > 0, "the autoscaler")
}

func (m *life) listWorkloads() []unstructured.Unstructured {
	return slices.Concat(m.listLive(m.t, "apps", "deployments"), m.listLive(m.t, "apps", "statefulsets"))
}

// readUID needs exactly one object of the resource.
func (m *life) readUID(group, resource string) string {
	all := m.listLive(m.t, group, resource)
	require.Len(m.t, all, 1, resource)
	return string(all[0].GetUID())
}

func (m *life) readSetting(name, key string) (value string) {
	for _, u := range m.listLive(m.t, "", "configmaps") {
		if u.GetName() == name {
			value, _, _ = unstructured.NestedString(u.Object, "data", key)
		}
	}
	return value
}

func readImage(workload unstructured.Unstructured) string {
	pod := fields.MapAt(workload.Object, "spec", "template", "spec")
	return fields.TextAt(fields.MapsAt(pod, "containers")[0], "image")
}
