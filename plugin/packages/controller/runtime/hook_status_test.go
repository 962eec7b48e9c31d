//go:build unix

package runtime

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

const watchPeers = `name: peers, apiVersion: v1, kind: ConfigMap, nameSelector: {matchNames: [peers]}, jqFilter: .data.count`

// gate stops one run of a hook. The file has the same protocol as in slowCounter.
type gate struct {
	w    *testbed
	path string
}

func (w *testbed) newGate() gate { return gate{w, filepath.Join(w.t.TempDir(), "gate")} }

func (g gate) script() string {
	return fmt.Sprintf(`if mv %[1]s %[1]s.taken 2>/dev/null; then
  for i in $(seq 1800); do [ -e %[1]s.taken ] || break; sleep 0.1; done
fi
`, g.path)
}

func (g gate) shut() { require.NoError(g.w.t, os.WriteFile(g.path, nil, 0o600)) }

func (g gate) open() { require.NoError(g.w.t, os.Remove(g.path+".taken")) }

func (g gate) waitForRun() {
	g.w.waitFor("a run has reached the gate", func() bool {
		_, err := os.Stat(g.path + ".taken")
		return err == nil
	})
}

// judge returns the state of an Application that was ready before.
func (w *testbed) judge(d Desired) api.State {
	known, _ := w.store.Get(d.InstanceName())
	return status.Judge(known, status.Reported{
		WantedVersion:  d.Version,
		CurrentVersion: d.Version,
		Conditions: []metav1.Condition{
			{Type: status.ExternalInstalled, Status: metav1.ConditionTrue},
			{Type: status.ExternalReady, Status: metav1.ConditionTrue},
		},
	}).Summary.State
}

func (w *testbed) waitJudged(d Desired, want api.State) {
	w.t.Helper()
	w.waitFor("the application is "+string(want), func() bool { return w.judge(d) == want })
}

func (w *testbed) setPeers(count int) {
	w.create(fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: peers}, data: {count: "%d"}}`, count))
}

func (w *testbed) waitConfig(key, want string) {
	w.t.Helper()
	w.waitFor(key+" is "+want, func() bool { return w.data("d8a-shop-config", key) == want })
}

// install starts a controller, and waits for an application with these files.
func (w *testbed) install(files map[string]string) Desired {
	w.t.Helper()
	w.pack("v1.0.0", files)
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.ready(shop)
	w.waitState(shop, lifecycle.Settled)
	return shop
}

func TestReadyWaitsForAfterHelmExceptAfterARestart(t *testing.T) {
	w := newSignedTestbed(t)
	after := w.newGate()
	shop := w.install(map[string]string{"hooks/after.sh": w.shell("after", "afterHelm: 1", after.script())})
	after.shut()
	shop.Settings = map[string]any{"token": "changes-no-object"}
	w.update(shop)
	after.waitForRun()
	assert.Equal(t, api.StateUpdating, w.judge(shop))
	after.open()
	w.waitJudged(shop, api.StateReady)

	after.shut()
	w.restartWith(&shop)
	after.waitForRun()
	assert.Equal(t, api.StateReady, w.judge(shop))
}

func TestFailureLastsUntilItsEventIsHandled(t *testing.T) {
	w := newSignedTestbed(t)
	shop := w.install(map[string]string{"hooks/check.sh": w.shell("check", "kubernetes: [{"+watchPeers+", queue: check}]",
		`grep -q Synchronization $BINDING_CONTEXT_PATH || grep -q '"replicas":3' $VALUES_PATH`)})
	w.setPeers(1)
	w.waitFalse(shop, status.HooksProcessed, status.ReasonEventHookFailed)

	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: other, labels: {peer: "yes"}}}`)
	w.waitConfig("peers", "1")
	w.ready(shop)
	assert.Equal(t, api.StateDegraded, w.judge(shop), "another hook, a synchronization and an apply have succeeded")

	shop.Settings = map[string]any{"replicas": int64(2)}
	w.update(shop)
	w.waitConfig("replicas", "2")
	w.waitFalse(shop, status.HooksProcessed, status.ReasonEventHookFailed)

	shop.Settings = map[string]any{"replicas": int64(3)}
	w.update(shop)
	assert.NotEqual(t, metav1.ConditionFalse, w.condition(shop, status.HooksProcessed).Status, "apply would fail for the old settings")
	w.waitJudged(shop, api.StateReady)
}

func TestFailedFilterNamesItsObjectUntilItIsDeleted(t *testing.T) {
	w := newSignedTestbed(t)
	shop := w.install(map[string]string{"hooks/check.sh": w.shell("check", "kubernetes: [{"+watchPeers+" | tonumber}]", "")})
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: peers}}`)
	assert.Contains(t, w.waitFalse(shop, status.HooksProcessed, status.ReasonFilterFailed), w.ns+"/peers")
	assert.Equal(t, api.StateDegraded, w.judge(shop))

	shop.Settings = map[string]any{"replicas": int64(2)}
	w.update(shop)
	w.waitState(shop, lifecycle.Blocked)
	w.lose("v1", "ConfigMap", "peers")
	w.waitConfig("replicas", "2")
	w.waitJudged(shop, api.StateReady)
}

func TestSynchronizationThatIsNotAwaitedOutlivesTheApply(t *testing.T) {
	w := newSignedTestbed(t)
	slow := w.newGate()
	slow.shut()
	config := "kubernetes: [{" + watchPeers + ", queue: side, waitForSynchronization: false}]"
	shop := w.install(map[string]string{"hooks/check.sh": w.shell("check", config, slow.script()+"exit 1")})
	slow.waitForRun()
	slow.open()
	w.waitFalse(shop, status.HooksProcessed, status.ReasonSyncHookFailed)
}

func TestSlowScheduleHoldsNothingBackAndOverwritesNothing(t *testing.T) {
	w := newSignedTestbed(t)
	slow := w.newGate()
	config := `schedule: [{crontab: "0 0 1 1 *", includeSnapshotsFrom: [peers]}]` + "\nkubernetes: [{" + watchPeers + "}]"
	w.setPeers(1)
	shop := w.install(map[string]string{
		"hooks/peers.sh": w.shell("peers", config, "gate="+slow.path+"\n"+slowCounter),
		"hooks/other.sh": w.shell("other", "kubernetes: [{"+watchPeers+", executeHookOnSynchronization: false}]", ""),
	})
	slow.shut()
	w.triggerSchedule(shop, "hooks/peers.sh")
	slow.waitForRun()

	shop.Settings = map[string]any{"replicas": int64(2)}
	w.update(shop)
	w.waitConfig("replicas", "2")
	w.setPeers(2)
	w.waitConfig("peers", "2")
	w.waitFor("the other hook has run", func() bool { return strings.Contains(w.hooksRan(), "other") })
	w.waitState(shop, lifecycle.Settled)

	before := strings.Count(w.log(), "msg=reconciliation")
	slow.open()
	w.waitFor("all runs have ended", func() bool { return w.isIdle(shop) })
	assert.Equal(t, before, strings.Count(w.log(), "msg=reconciliation"), "the old snapshot changes no value")
	assert.Equal(t, "2", w.data("d8a-shop-config", "peers"))
}

func (w *testbed) triggerSchedule(d Desired, id string) {
	var a *app
	w.set(func() { a = w.apps[d.InstanceName()] })
	loaded := w.view(a).loaded
	w.triggerFunc(a, loaded)(hook.Pending{Hook: loaded.Hooks().Find(id), Triggers: []hook.Trigger{hook.Scheduled("schedule")}})
}
