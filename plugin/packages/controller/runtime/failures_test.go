//go:build unix

package runtime

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// waitFalse waits until a condition has a reason, and returns its message.
func (w *testbed) waitFalse(d Desired, of status.Type, reason string) string {
	w.t.Helper()
	w.waitFor(string(of)+" "+reason, func() bool { return w.condition(d, of).Reason == reason })
	return w.condition(d, of).Message
}

// TestMaintenanceAppliesTheLabelOnce: one apply adds the label. After that nothing is
// applied, even after a restart, while hooks keep running. After maintenance, the objects
// are restored.
func TestMaintenanceAppliesTheLabelOnce(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	labelled := func() bool {
		_, there := w.get("v1", "ConfigMap", "d8a-shop-config").GetLabels()["maintenance.deckhouse.io/no-resource-reconciliation"]
		return there
	}
	shop.Maintenance = true
	w.update(shop)
	w.waitFor("the label is set", labelled)
	w.ready(shop)
	number := w.revision(shop).Number
	assert.Equal(t, 2, number)

	w.hooksRan()
	shop.Settings = map[string]any{"replicas": int64(2)}
	w.update(shop)
	w.waitFor("hooks", func() bool { return strings.Contains(w.hooksRan(), "after") })
	w.lose("v1", "ConfigMap", "d8a-shop-config")
	w.stop()
	w.start(shop)
	w.waitFor("the hooks run after the restart", func() bool { return strings.Contains(w.hooksRan(), "after") })
	w.waitFor("the queue is empty", func() bool { return w.Queues(shop.InstanceName()).Queues[shop.InstanceName()].Length == 0 })
	assert.Equal(t, number, w.revision(shop).Number)
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"), "the missing object isn't restored")
	assert.EqualValues(t, "True", w.condition(shop, status.MaintenanceMode).Status)

	shop.Maintenance = false
	w.update(shop)
	w.waitFor("the paused changes are applied", func() bool { return w.data("d8a-shop-config", "replicas") == "2" })
	assert.False(t, labelled())
	w.ready(shop)
}

// TestReleasesWithoutAnApplicationAreUninstalled: this happens at the start. Releases of
// others stay.
func TestReleasesWithoutAnApplicationAreUninstalled(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.start()
	shop, stays := w.desired("shop", "v1.0.0"), w.desired("stays", "v1.0.0")
	w.update(shop)
	w.update(stays)
	w.ready(shop)
	w.ready(stays)
	w.stop()
	w.create(`{apiVersion: v1, kind: Secret, metadata: {name: sh.helm.release.v1.foreign.v1, labels: {owner: helm, name: foreign, status: deployed, version: "1"}}, type: helm.sh/release.v1}`)
	w.start(stays)
	w.waitFor("the release without an application is uninstalled", func() bool {
		return w.revision(shop) == nil && w.get("apps/v1", "Deployment", "d8a-shop-server") == nil && len(w.Names()) == 1
	})
	w.ready(stays)
	assert.NotNil(t, w.get("v1", "Secret", "sh.helm.release.v1.foreign.v1"))
}

// TestRemovalWithoutThePackage: the release is uninstalled, but orphans stay.
func TestRemovalWithoutThePackage(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	w.stop()
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: orphan, labels: {packages.deckhouse.io/instance: shop}}}`)
	w.fails = errors.New("the registry is down")
	w.start(shop)
	assert.Contains(t, w.waitFalse(shop, status.ReadyOnFilesystem, status.ReasonDownloadFailed), "the registry is down")
	w.waitRemoved(shop)
	assert.Nil(t, w.get("apps/v1", "Deployment", "d8a-shop-server"))
	assert.NotNil(t, w.get("v1", "ConfigMap", "orphan"))
}

// TestHookMetricsCauseOneWarning: one warning says that the metrics aren't served.
func TestHookMetricsCauseOneWarning(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", map[string]string{"hooks/before.sh": w.shell("before", "beforeHelm: 1", `echo '{"name":"seen","action":"set","value":1}' > $METRICS_PATH`)})
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	shop.Settings = map[string]any{"replicas": int64(2)}
	w.update(shop)
	w.waitFor("settings", func() bool { return w.data("d8a-shop-config", "replicas") == "2" })
	assert.Equal(t, 1, strings.Count(w.log(), "metrics of application hooks"))
}

// TestHungDownloadTimesOut: the download times out, is reported and retried. The
// application can be removed meanwhile.
func TestHungDownloadTimesOut(t *testing.T) {
	w := newTestbed(t)
	w.hang = 200 * time.Millisecond
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	assert.Equal(t, "the bundle download timed out after 200ms", w.waitFalse(shop, status.ReadyOnFilesystem, status.ReasonDownloadFailed))
	assert.Equal(t, "Download", w.Queues(shop.InstanceName()).Queues[shop.InstanceName()].Tasks[0].Name)
	w.waitRemoved(shop)
	assert.Equal(t, 30*time.Minute, DefaultDownload)
}

func TestMissingInterpreterHasItsOwnReason(t *testing.T) {
	w := newTestbed(t)
	w.pack("v9.0.0", map[string]string{"hooks/peers": "#!/no/sh\n"})
	w.start()
	shop := w.desired("shop", "v9.0.0")
	w.update(shop)
	assert.Equal(t, "hooks/peers: its interpreter /no/sh isn't installed", w.waitFalse(shop, status.Loaded, status.ReasonInterpreterNotFound))
}

// TestDeletionAfterRestart: a controller that never ran the application loads its package
// for the removal, to run its hooks and delete its orphans.
func TestDeletionAfterRestart(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	w.stop()
	w.hooksRan()
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: orphan, labels: {packages.deckhouse.io/instance: shop}}}`)
	w.begin(shop)
	w.waitRemoved(shop)
	assert.Equal(t, "beforeDelete afterDelete", w.hooksRan())
	assert.Nil(t, w.get("v1", "ConfigMap", "orphan"))
	assert.Nil(t, w.get("apps/v1", "Deployment", "d8a-shop-server"))
}

// TestStuckApplicationDoesNotDelayOthers: the stuck application can also be removed at once.
func TestStuckApplicationDoesNotDelayOthers(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", map[string]string{"hooks/before.sh": w.shell("before", "beforeHelm: 1", "sleep 600")})
	w.pack("v1.1.0", nil)
	w.start()
	stuck, shop := w.desired("stuck", "v1.0.0"), w.desired("shop", "v1.1.0")
	w.update(stuck)
	w.waitFor("the application is stuck", func() bool {
		q := w.Queues(stuck.InstanceName()).Queues[stuck.InstanceName()]
		return q.Length == 1 && q.Tasks[0].Name == "Run"
	})
	w.update(shop)
	w.ready(shop)
	assert.Equal(t, 1, w.Queues(stuck.InstanceName()).Queues[stuck.InstanceName()].Length)
	w.waitRemoved(stuck)
	assert.NotNil(t, w.get("apps/v1", "Deployment", "d8a-shop-server"))
}

func TestTimeoutNamesPendingObjects(t *testing.T) {
	w := newTestbed(t)
	w.limit = 3 * time.Second
	w.pack("v1.0.0", map[string]string{"templates/never.yaml": "apiVersion: batch/v1\nkind: Job\nmetadata: {name: d8a-{{ .Application.Instance.Name }}-never}\nspec:\n  template: {metadata: {annotations: {standin.tazuna.dev/run-for: 300s}}, spec: {restartPolicy: Never, containers: [{name: main, image: registry.example.com/main}]}}\n"})
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	message := w.waitFalse(shop, status.ManifestsApplied, status.ReasonApplyManifestsFailed)
	assert.Regexp(t, "^install release '"+shop.InstanceName()+"': apply timed out after 3s, waiting for .*Job .*/d8a-shop-never", message)
}

// TestDeletionResumesAfterHookFailure: the error names the step and the time of the next
// attempt. Completed steps don't run again.
func TestDeletionResumesAfterHookFailure(t *testing.T) {
	w := newTestbed(t)
	fixed := w.journal + ".fixed"
	w.pack("v1.0.0", map[string]string{"hooks/gone.sh": w.shell("afterDelete", "afterDeleteHelm: 1", "[ -e "+fixed+" ] || { echo not yet >&2; exit 1; }")})
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	w.hooksRan()
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: orphan, labels: {packages.deckhouse.io/instance: shop}}}`)
	done, err := w.Remove(shop)
	require.NoError(t, err)
	assert.False(t, done)
	message := w.waitFalse(shop, status.HooksProcessed, status.ReasonHookFailed)
	assert.Regexp(t, `(?s)^Disable: hook hooks/gone.sh \(afterDeleteHelm\):.*not yet.*; next retry at 20`, message)
	task := w.Queues(shop.InstanceName()).Queues[shop.InstanceName()].Tasks[0]
	assert.Equal(t, "Disable", task.Name)
	assert.NotNil(t, w.get("v1", "ConfigMap", "orphan"), "the object is kept until all hooks have run")
	require.NoError(t, os.WriteFile(fixed, nil, 0o600))
	w.waitRemoved(shop)
	assert.Equal(t, 1, strings.Count(w.hooksRan(), "beforeDelete"), "once")
	assert.Nil(t, w.get("v1", "ConfigMap", "orphan"))
}

// TestRemovalSucceedsInTerminatingNamespace: hooks can't create objects in a namespace that is being
// deleted. That must not block the removal of the application, and so of the namespace.
func TestRemovalSucceedsInTerminatingNamespace(t *testing.T) {
	w := newTestbed(t)
	note := func(verb, name string) string {
		return fmt.Sprintf(`echo '{"operation":"%s","object":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"d8a-shop-%s","namespace":"%s"}}}' > $KUBERNETES_PATCH_PATH`, verb, name, w.ns)
	}
	w.pack("v1.0.0", map[string]string{
		"hooks/down.sh": w.shell("beforeDelete", "beforeDeleteHelm: 1", note("CreateOrUpdate", "down")),
		"hooks/gone.sh": w.shell("afterDelete", "afterDeleteHelm: 1", note("Create", "gone")),
	})
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	w.hooksRan()
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: holds-it, finalizers: [example.com/test]}}`)
	defer w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: holds-it, finalizers: []}}`)
	require.NoError(t, w.client.Delete(t.Context(), w.mapping("v1", "Namespace"), "", w.ns, cluster.DeleteOptions{}))
	w.waitFor("the namespace accepts no new objects", func() bool {
		u := w.get("v1", "ConfigMap", "holds-it")
		return u != nil && u.GetDeletionTimestamp() != nil
	})
	w.waitRemoved(shop)
	assert.Equal(t, "beforeDelete afterDelete", w.hooksRan())
	assert.Contains(t, w.log(), "its namespace is being deleted")
	assert.Contains(t, w.log(), "d8a-shop-gone")
}

// TestErrorsMaskSecretSettings: a password that a hook prints is masked in conditions,
// queues and the log.
func TestErrorsMaskSecretSettings(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", map[string]string{"hooks/before.sh": w.shell("before", "beforeHelm: 1", `grep -o '"token":"[^"]*"' $CONFIG_VALUES_PATH; cat $CONFIG_VALUES_PATH >&2; exit 1`)})
	w.start()
	shop := w.desired("shop", "v1.0.0")
	shop.Settings = map[string]any{"token": "hunter2-hunter2"}
	shop.Registry.Password = "swordfish-swordfish"
	w.update(shop)
	message := w.waitFalse(shop, status.HooksProcessed, status.ReasonHookFailed)
	assert.Contains(t, message, "hooks/before.sh")
	for _, text := range []string{message, fmt.Sprint(w.Queues("")), w.log()} {
		assert.NotContains(t, text, "hunter2")
	}
	assert.Equal(t, "<value not shown>", w.Hide(shop.InstanceName()).Values(shop.Settings)["token"])
	i, ok := w.Instance(shop.InstanceName())
	require.True(t, ok)
	assert.Equal(t, []string{"hooks/after.sh", "hooks/before.sh", "hooks/down.sh", "hooks/gone.sh", "hooks/peers.sh", "hooks/start.sh"}, i.Hooks)
	assert.Len(t, w.Snapshots(shop.InstanceName()), 6)
}

// TestInvalidSettingsChangeNothing: valid settings fix the error.
func TestInvalidSettingsChangeNothing(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	w.hooksRan()
	shop.Settings = map[string]any{"replica": int64(2)}
	w.update(shop)
	assert.Contains(t, w.waitFalse(shop, status.Configured, status.ReasonSettingsInvalid), "replica")
	assert.Empty(t, w.hooksRan())
	shop.Settings = map[string]any{"token": strings.Repeat("x", 600<<10)}
	w.update(shop)
	w.waitFor("the status has the error about the size", func() bool {
		return strings.Contains(w.condition(shop, status.Configured).Message, "settings of "+shop.InstanceName()+": wanted at most 512 KiB")
	})
	shop.Settings = map[string]any{"replicas": int64(2)}
	w.update(shop)
	w.waitFor("settings", func() bool { return w.data("d8a-shop-config", "replicas") == "2" })
	w.ready(shop)
}

// TestHookWatchesKindInstalledLater: a hook that watches a missing kind doesn't block its package.
// A warning names the kind until it exists.
func TestHookWatchesKindInstalledLater(t *testing.T) {
	w := newTestbed(t)
	group := fmt.Sprintf("late-%x.example.com", rand.Uint32())
	w.pack("v1.0.0", map[string]string{"hooks/late.sh": w.shell("late", "kubernetes: [{name: l, apiVersion: "+group+"/v1, kind: Late}]", "")})
	w.start()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	i, _ := w.Instance(shop.InstanceName())
	assert.Contains(t, fmt.Sprint(i.Warnings), "Late")
	w.create(fmt.Sprintf(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: lates.%[1]s}, spec: {group: %[1]s, scope: Namespaced, names: {plural: lates, kind: Late}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`, group))
	t.Cleanup(func() {
		_ = w.client.Delete(t.Context(), w.mapping("apiextensions.k8s.io/v1", "CustomResourceDefinition"), "", "lates."+group, cluster.DeleteOptions{})
	})
	w.waitFor("the kind is watched", func() bool { i, _ := w.Instance(shop.InstanceName()); return len(i.Warnings) == 0 })
	assert.Contains(t, w.hooksRan(), "late")
}

// TestTemplatesSeeNewKinds: templates see new kinds despite the discovery cache.
func TestTemplatesSeeNewKinds(t *testing.T) {
	w := newTestbed(t)
	now := time.Now()
	c := &LiveCluster{Client: w.client, Now: func() time.Time { return now }}
	group := fmt.Sprintf("kinds-%x.example.com", rand.Uint32())
	serves := func() bool {
		got, err := c.Capabilities(t.Context())
		require.NoError(t, err)
		return slices.Contains(got.APIVersions, group+"/v1/Later")
	}
	require.False(t, serves())
	w.create(fmt.Sprintf(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: laters.%[1]s}, spec: {group: %[1]s, scope: Namespaced, names: {plural: laters, kind: Later}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`, group))
	t.Cleanup(func() {
		_ = w.client.Delete(context.WithoutCancel(t.Context()), w.mapping("apiextensions.k8s.io/v1", "CustomResourceDefinition"), "", "laters."+group, cluster.DeleteOptions{})
	})
	w.waitFor("the kind is served", func() bool { now = now.Add(kindsAge); return serves() })
}

func TestSuspensionEndsTheWatchesOfHooks(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.start()
	idle := w.watches()
	shop := w.desired("shop", "v1.0.0")
	w.update(shop)
	w.ready(shop)
	assert.Equal(t, idle+1, w.watches())
	for range 10 { // after repeated changes, there is one release and one set of hooks, or neither
		w.modules()
		w.modules("ingress")
	}
	w.ready(shop)
	assert.Equal(t, idle+1, w.watches())
	w.modules()
	w.waitFor("suspension", func() bool { return w.revision(shop) == nil && w.watches() == idle })
}

// TestEnableNeedsALoadedPackage: a task that runs too early fails and is retried.
func TestEnableNeedsALoadedPackage(t *testing.T) {
	w := newTestbed(t)
	w.start()
	a := newApp(w.desired("shop", "v1.0.0"))
	for _, early := range []task{w.configure(a), w.enable(a), w.run(a), w.load(a, true)} {
		require.Error(t, early.do(t.Context()), early.name)
	}
	require.NoError(t, w.purgeOrphans(a).do(t.Context()))
}

// TestRandomRestartsConverge: the controller is stopped and restarted while applications are
// installed, changed, upgraded and removed. Afterwards each application has its desired
// state, and nothing remains of the removed ones.
func TestRandomRestartsConverge(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.pack("v1.1.0", nil)
	random := rand.New(rand.NewPCG(1, 2))
	all := make([]Desired, 5)
	for i := range all {
		all[i] = w.desired(fmt.Sprintf("app-%d", i), "v1.0.0")
	}
	for round := range 5 {
		w.start(all...)
		for i := range all {
			all[i].Version = fmt.Sprintf("v1.%d.0", random.IntN(2))
			all[i].Settings = map[string]any{"replicas": int64(1 + round%2)}
			w.update(all[i])
		}
		time.Sleep(time.Duration(random.IntN(400)) * time.Millisecond) // stop at a random moment
		w.stop()
	}
	w.start(all...)
	for _, d := range all {
		w.ready(d)
		assert.Equal(t, d.Version, w.data("d8a-"+d.Name+"-config", "version"))
		assert.Equal(t, fmt.Sprint(d.Settings["replicas"]), w.data("d8a-"+d.Name+"-config", "replicas"))
		assert.True(t, w.revision(d).Deployed())
	}
	for _, d := range all[:3] {
		_, err := w.Remove(d)
		require.NoError(t, err)
	}
	w.stop()
	w.begin(all...)
	for _, d := range all[3:] {
		w.update(d)
	}
	for _, d := range all[:3] {
		w.waitRemoved(d)
		assert.Nil(t, w.revision(d))
		assert.Nil(t, w.get("apps/v1", "Deployment", "d8a-"+d.Name+"-server"))
	}
	for _, d := range all[3:] {
		w.ready(d)
	}
}

// watches counts the watches for hooks and workloads.
func (w *testbed) watches() int {
	hooks, ok := w.Hooks.(LiveHooks)
	require.True(w.t, ok)
	return hooks.Watches.Watches()
}
