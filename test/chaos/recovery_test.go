package chaos

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// recovery is a chart whose releases succeed, fail, or are cancelled or killed.
type recovery struct {
	*past
	// good has the files of the last good release.
	good files
}

var deploymentResource = schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}

const (
	// neverReady and failingHook fail a release, since the control plane has no controllers.
	neverReady = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: slow}, spec: {selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}`
	failingHook = `{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: %s, helm.sh/hook-delete-policy: "before-hook-creation,hook-failed"}},
  spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}`
)

// step does one random thing. After each failure and its recovery, the cluster must equal one that only got the
// last good files.
func (m *recovery) step() {
	next := m.newFiles()
	broken := m.breakRelease(next)
	pick(m.random, []func(){
		func() { m.release(next) },
		func() { m.fail(broken); m.rollBack() },
		func() { m.fail(broken); m.fail(m.breakRelease(m.newFiles())); m.rollBack() },
		func() { m.fail(broken, "--atomic"); m.compare(); m.rollBack() },
		func() { m.stop(next); m.rollBack() },
		func() { m.stop(next); m.fail(next, "--atomic"); m.compare() },
		func() {
			m.stop(next)
			m.stop(m.newFiles())
			m.fail(m.breakRelease(m.newFiles()), "--atomic")
			m.compare()
		},
	})()
	m.compare()
}

// newFiles keeps the definition, since a rollback never changes one.
func (m *recovery) newFiles() files {
	f := randomFiles(m.random)
	if m.good != nil {
		f["name: widgets"] = m.good["name: widgets"]
	}
	return f
}

func (m *recovery) breakRelease(f files) files {
	broken := files{"failure": pick(m.random, []string{neverReady, fmt.Sprintf(failingHook, "pre-upgrade"), fmt.Sprintf(failingHook, "post-upgrade")})}
	maps.Copy(broken, f)
	return broken
}

// writeChart returns the command that applies the files as a chart.
func writeChart(t *testing.T, w *world, f files, flags ...string) []string {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Join(w.home, "chart", "templates"), 0o700))
	w.write(t, "chart/Chart.yaml", "{apiVersion: v2, name: app, version: 1.0.0}")
	objects := maps.Clone(f)
	delete(objects, "") // the rules have no name
	w.write(t, "rules.yaml", f[""])
	w.write(t, "chart/templates/all.yaml", objects.String())
	path := w.write(t, "tazuna.yaml", "spec: {rules: [rules.yaml], manifests: [{name: ID, type: helm, path: chart}]}")
	return append([]string{"apply", "--yes", "-f", path, "-n", w.id, "--prune"}, flags...)
}

func (m *recovery) release(f files) {
	m.good = f
	m.finish(m.prepare(m.t, writeChart(m.t, m.world, f)...), nil)
	m.twin.must(m.t, writeChart(m.t, m.twin, f, "--secret-history=false")...)
}

func (m *recovery) fail(f files, flags ...string) {
	o := m.prepare(m.t, writeChart(m.t, m.world, f, append(flags, "--wait-timeout=200ms")...)...).run(m.t)
	m.t.Logf("a broken release %s: %s", flags, endOf(o))
	require.Equal(m.t, 1, o.code, o.text)
	require.NotRegexp(m.t, secretValue, o.text)
}

// stop cancels or kills an atomic run while it waits.
func (m *recovery) stop(f files) {
	f["slow"] = strings.Replace(neverReady, "image: i", fmt.Sprint("image: i", m.runs), 1)
	run := m.prepare(m.t, writeChart(m.t, m.world, f, "--atomic")...)
	require.NoError(m.t, run.command.Start())
	deployments := m.client.Resource(deploymentResource).Namespace(m.id)
	require.Eventually(m.t, func() bool {
		u, err := deployments.Get(m.t.Context(), "slow", metav1.GetOptions{})
		return err == nil && strings.Contains(fmt.Sprint(u.Object), fmt.Sprint("image:i", m.runs-1, " "))
	}, time.Minute, 10*time.Millisecond)
	signal := pick(m.random, []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL})
	require.NoError(m.t, run.command.Process.Signal(signal))
	m.t.Logf("an atomic run gets the signal %s: %s", signal, endOf(run.end(m.t)))
	require.NoError(m.t, m.store(m.t).Unlock(m.t.Context(), state.Address{Manifest: m.id}, true))
}

func (m *recovery) rollBack() {
	m.finish(m.prepare(m.t, "rollback", "--yes", "--manifest", m.id, "--restore-secrets", "--prune"), nil)
}

func (m *recovery) compare() {
	require.Empty(m.t, differing("object", m.readObjects(m.t), m.twin.readObjects(m.t)))
	deployments, err := m.client.Resource(deploymentResource).Namespace(m.id).List(m.t.Context(), metav1.ListOptions{})
	require.NoError(m.t, err)
	require.Empty(m.t, deployments.Items)
}

func newRecovery(t *testing.T, p, twin plane, seed uint64) *recovery {
	t.Helper()
	const id = "recovery"
	m := &recovery{past: &past{world: newWorld(t, p, id), twin: newWorld(t, twin, id), t: t, random: rand.New(rand.NewPCG(seed, 1)), name: id}}
	m.release(m.newFiles())
	m.release(m.newFiles())
	return m
}
