//go:build unix

package runtime

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
)

// TestApplicationLifecycle covers installation, changed settings, a hook that changes
// values, a missing object, an upgrade, suspension and resumption, a restart, and deletion.
func TestApplicationLifecycle(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.pack("v1.1.0", map[string]string{"hooks/before.sh": "", "hooks/new.sh": w.shell("new", "beforeHelm: 1", "")})
	w.start()

	shop := w.desired("shop", "v1.0.0")
	step := func(name string, do func(t *testing.T)) { require.True(t, t.Run(name, do)) }

	step("install until ready", func(t *testing.T) {
		w.update(shop)
		known := w.ready(shop)
		assert.Equal(t, "peers start before after", w.hooksRan())
		assert.Equal(t, "v1.0.0", w.data("d8a-shop-config", "version"))
		assert.Equal(t, map[string]any{"replicas": int64(1)}, known.Applied.Settings)
		for _, of := range []status.Type{status.RequirementsMet, status.ReadyOnFilesystem, status.Loaded, status.Configured, status.HooksProcessed} {
			assert.True(t, known.Is(of), of)
		}
		assert.Equal(t, 1, w.revision(shop).Number)

		// The report shows each operation with its dependencies and result.
		require.NotNil(t, known.Tracking)
		assert.Zero(t, known.Tracking.Remaining)
		var ready *api.Operation
		for i, o := range known.Tracking.Report.Operations {
			assert.Equal(t, api.OperationCompleted, o.Status, o.ID)
			if o.Kind == "Deployment" && o.Category == api.CategoryTrack {
				ready = &known.Tracking.Report.Operations[i]
			}
		}
		require.NotNil(t, ready, "the run has waited for readiness")
		assert.NotEmpty(t, ready.DependsOn)
	})

	step("changed settings are applied once", func(t *testing.T) {
		shop.Settings = map[string]any{"replicas": int64(2)}
		w.update(shop)
		w.update(shop)
		w.waitFor("settings", func() bool { return w.data("d8a-shop-config", "replicas") == "2" })
		w.ready(shop)
		assert.Equal(t, "peers before after", w.hooksRan(), "onStartup runs once after the package was loaded")
		assert.Equal(t, 2, w.revision(shop).Number)
	})

	step("an event causes a run only if it changes values", func(*testing.T) {
		w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: other, labels: {peer: "yes"}}}`)
		w.waitFor("the hook's values are applied", func() bool { return w.data("d8a-shop-config", "peers") == "1" })
		w.ready(shop)
	})

	step("a deleted object is restored", func(*testing.T) {
		w.lose("v1", "ConfigMap", "d8a-shop-config")
		w.waitFor("restoration", func() bool { return w.data("d8a-shop-config", "replicas") == "2" })
		w.ready(shop)
		w.hooksRan()
	})

	step("a new version upgrades the same release and keeps objects", func(t *testing.T) {
		w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-state, labels: {packages.deckhouse.io/instance: shop}}}`)
		uid := w.get("apps/v1", "Deployment", "d8a-shop-server").GetUID()
		before := w.revision(shop).Number
		shop.Version = "v1.1.0"
		w.update(shop)
		w.ready(shop)
		assert.Equal(t, "peers start new after", w.hooksRan())
		assert.Equal(t, "v1.1.0", w.data("d8a-shop-config", "version"))
		assert.Equal(t, uid, w.get("apps/v1", "Deployment", "d8a-shop-server").GetUID())
		assert.Equal(t, before+1, w.revision(shop).Number)
		assert.NotNil(t, w.get("v1", "ConfigMap", "d8a-shop-state"), "an orphan is kept when the version changes")
	})

	step("suspend and resume", func(*testing.T) { w.suspendAndBack(shop) })
	step("a restart", func(*testing.T) { w.restart(shop) })
	step("Deletion", func(*testing.T) { w.delete(shop) })
}

// TestValuesOfAfterHelmHooksAreApplied: changed values are applied in the same run.
func TestValuesOfAfterHelmHooksAreApplied(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", map[string]string{
		"hooks/peers.sh": "",
		"hooks/after.sh": w.shell("after", "afterHelm: 1", `echo '{"op":"add","path":"/internal/peers","value":5}' > $VALUES_JSON_PATCH_PATH`),
	})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.waitFor("the second apply has finished", func() bool { return w.data("d8a-shop-config", "peers") == "5" })
	w.ready(shop)
	assert.Equal(t, "start before after", w.hooksRan(), "there is one run, and no hook runs twice")
	assert.Equal(t, 2, w.revision(shop).Number)
	w.waitRemoved(shop)
}

// TestOrphansAreDeletedLast: objects that hooks create during a removal are deleted too. By
// then, no hook runs that could recreate them.
func TestOrphansAreDeletedLast(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", map[string]string{
		"hooks/peers.sh": "",
		"hooks/again.sh": w.shell("again", `kubernetes: [{name: state, apiVersion: v1, kind: ConfigMap, nameSelector: {matchNames: [d8a-shop-state]}, executeHookOnEvent: [Deleted], executeHookOnSynchronization: false}]`,
			`echo '{operation: CreateOrUpdate, object: {apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-state, labels: {packages.deckhouse.io/instance: shop}}}}' > $KUBERNETES_PATCH_PATH`),
		"hooks/gone.sh": w.shell("afterDelete", "afterDeleteHelm: 1",
			`echo '{operation: CreateOrUpdate, object: {apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-last, labels: {packages.deckhouse.io/instance: shop}}}}' > $KUBERNETES_PATCH_PATH`),
	})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.ready(shop)
	const state = `{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-state, labels: {packages.deckhouse.io/instance: shop}}}`
	w.create(state)
	w.waitFor("the hook recreates the object", func() bool {
		if w.get("v1", "ConfigMap", "d8a-shop-state") != nil {
			w.lose("v1", "ConfigMap", "d8a-shop-state")
		}
		return strings.Contains(w.hooksRan(), "again")
	})
	w.waitFor("the object exists", func() bool { return w.get("v1", "ConfigMap", "d8a-shop-state") != nil })
	w.waitRemoved(shop)
	assert.Contains(t, w.hooksRan(), "afterDelete")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-last"), "the object of the last hook is deleted")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-state"), "the object isn't recreated")
}

// lose deletes an object as another user, and lets the monitor notice.
func (w *testbed) lose(apiVersion, kind, name string) {
	w.t.Helper()
	u := w.get(apiVersion, kind, name)
	require.NotNil(w.t, u)
	require.NoError(w.t, w.client.Delete(w.t.Context(), w.mapping(apiVersion, kind), w.ns, name, cluster.DeleteOptions{UID: u.GetUID()}))
	monitor, ok := w.Drift.(*drift.Monitor)
	require.True(w.t, ok)
	monitor.Check(w.t.Context())
}

// suspendAndBack disables a required module and enables it again.
func (w *testbed) suspendAndBack(shop Desired) {
	t := w.t
	w.modules()
	w.waitFor("suspension", func() bool {
		return w.get("apps/v1", "Deployment", "d8a-shop-server") == nil && w.revision(shop) == nil && w.Queues(shop.InstanceName()).Queues[shop.InstanceName()].Length == 0
	})
	assert.Equal(t, "beforeDelete afterDelete", w.hooksRan())
	c := w.condition(shop, status.RequirementsMet)
	assert.Equal(t, "DependencyNotEnabled", c.Reason)
	assert.Contains(t, c.Message, "dependency 'ingress' not enabled")
	assert.NotNil(t, w.get("v1", "ConfigMap", "d8a-shop-state"), "an orphan is kept while the application is suspended")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))

	// The package is loaded again, with the same settings.
	w.modules("ingress")
	w.ready(shop)
	assert.Equal(t, "peers start new after", w.hooksRan())
	assert.Equal(t, "2", w.data("d8a-shop-config", "replicas"))
}

// restart expects that the package is loaded again and its onStartup hooks run, but nothing
// is upgraded.
func (w *testbed) restart(shop Desired) {
	t := w.t
	number := w.revision(shop).Number
	w.stop()
	w.start(shop)
	known := w.ready(shop)
	assert.Equal(t, "peers start new after", w.hooksRan())
	assert.Equal(t, number, w.revision(shop).Number, "a restart creates no new revision")
	assert.Equal(t, "v1.1.0", known.Applied.Version)
}

// delete removes the application and expects that nothing remains.
func (w *testbed) delete(shop Desired) {
	t := w.t
	for range 3 { // repeated calls change nothing
		_, err := w.Remove(shop)
		require.NoError(t, err)
	}
	w.update(shop)
	w.waitRemoved(shop)
	assert.Equal(t, "beforeDelete afterDelete", w.hooksRan())
	assert.Nil(t, w.get("apps/v1", "Deployment", "d8a-shop-server"))
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-state"), "orphans are deleted with the application")
	assert.NotNil(t, w.get("v1", "ConfigMap", "other"), "objects of others are kept")
	assert.Nil(t, w.revision(shop))
	assert.Empty(t, w.Queues("").Queues)
	assert.NotContains(t, w.Scheduler().Nodes, shop.InstanceName())
	assert.Empty(t, w.Names())
	names, err := w.disk.listLinked()
	require.NoError(t, err)
	assert.Empty(t, names)
	w.mu.Lock()
	defer w.mu.Unlock()
	assert.Equal(t, 1, w.changed[shop.InstanceName()], "the controller is notified once about the end")
	assert.Contains(t, w.logged.String(), "orphan deleted")
}
