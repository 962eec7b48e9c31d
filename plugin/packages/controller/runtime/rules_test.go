//go:build unix

package runtime

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
)

// gatedHook is a Helm hook that waits for the ConfigMap "gate".
const gatedHook = `apiVersion: v1
kind: ConfigMap
metadata:
  name: d8a-shop-migrate
  annotations: {helm.sh/hook: "pre-install,pre-upgrade", gate.external-dependency.werf.io/resource: configmap/gate}
`

// failingHook is a Helm hook that fails at once.
func failingHook(event string) string {
	return `apiVersion: v1
kind: Pod
metadata: {name: d8a-shop-migrate, annotations: {helm.sh/hook: ` + event + `, standin.tazuna.dev/fail: "3"}}
spec: {restartPolicy: Never, containers: [{name: main, image: registry.example.com/main}]}
`
}

func readTestdata(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/" + name)
	require.NoError(t, err)
	return string(data)
}

// newSignedTestbed returns a testbed whose controller signs revisions and doesn't retry by itself.
func newSignedTestbed(t *testing.T) *testbed {
	t.Helper()
	w := newTestbed(t)
	w.signs, w.retry = true, queue.Retry{First: time.Hour, Max: time.Hour}
	return w
}

func (w *testbed) waitState(d Desired, want ...lifecycle.State) {
	w.t.Helper()
	w.waitFor(fmt.Sprint("the state is one of ", want), func() bool {
		v, _ := w.find(d.InstanceName())
		return slices.Contains(want, v.state)
	})
}

// restartWith restarts the controller with the status that an Application would have.
func (w *testbed) restartWith(d *Desired) {
	w.t.Helper()
	w.stop()
	w.copyStatus(d)
	w.start(*d)
}

func (w *testbed) copyStatus(d *Desired) {
	if known, _ := w.store.Get(d.InstanceName()); known.Applied != nil {
		d.Applied, d.AppliedVersion, d.Installed = known.Applied.Settings, known.Applied.Version, true
	}
}

// waitRestored deletes a ConfigMap and waits until it exists again.
func (w *testbed) waitRestored(name string) {
	w.t.Helper()
	w.lose("v1", "ConfigMap", name)
	w.waitFor(name+" is restored", func() bool {
		w.checkDrift()
		return w.get("v1", "ConfigMap", name) != nil
	})
}

func (w *testbed) checkDrift() {
	monitor, ok := w.Drift.(*drift.Monitor)
	require.True(w.t, ok)
	monitor.Check(w.t.Context())
}

func TestHookValuesWaitForTheRunningApply(t *testing.T) {
	w := newSignedTestbed(t)
	w.pack("v1.0.0", map[string]string{"templates/migrate.yaml": gatedHook})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.waitFor("the apply has started", func() bool { return w.revision(shop) != nil })
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: other, labels: {peer: "yes"}}}`)
	w.waitFor("the hook has changed the values", func() bool {
		events, exists := w.Queues(shop.InstanceName()).Queues[shop.InstanceName()+"/main"]
		return exists && events.Length == 0
	})
	w.SetPlatform(Platform{Values: map[string]any{"deckhouseEdition": "EE"}})
	w.modules()
	w.modules("ingress")
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: gate}}`)
	w.waitFor("the next run has used the values", func() bool { return w.data("d8a-shop-config", "peers") == "1" })
	w.waitState(shop, lifecycle.Settled)
	assert.Equal(t, 2, w.revision(shop).Number)
	assert.Equal(t, "superseded", w.get("v1", "Secret", "sh.helm.release.v1."+shop.InstanceName()+".v1").GetLabels()["status"], "the first apply has succeeded")
}

func TestTemplatesSeeTheModeOfTheRelease(t *testing.T) {
	w := newSignedTestbed(t)
	w.pack("v1.0.0", map[string]string{"templates/all.yaml": readTestdata(t, "modes.yaml"), "templates/gate.yaml": gatedHook})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.waitFor("the apply has started", func() bool { return w.revision(shop) != nil })
	w.stop()
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: gate}}`)
	w.start(shop)
	w.waitState(shop, lifecycle.Settled)
	assert.Equal(t, "install 2", w.data("d8a-shop-release", "mode"), "the retry of an installation is no upgrade")
	w.checkUpgradeOfModes(shop, 2)
}

// TestReleaseOf50eb6b8KeepsItsData: that commit rendered every revision as the first installation.
func TestReleaseOf50eb6b8KeepsItsData(t *testing.T) {
	w := newSignedTestbed(t)
	w.useNamespace("written-by-50eb6b8")
	w.createAs("tazuna-packages", readTestdata(t, "release-50eb6b8.yaml"))
	w.pack("v1.0.0", map[string]string{"templates/all.yaml": readTestdata(t, "modes.yaml")})
	shop := w.desired("shop", "v1.0.0")
	shop.Applied, shop.AppliedVersion, shop.Installed = map[string]any{"replicas": int64(1)}, "v1.0.0", true
	w.start(shop)
	w.waitState(shop, lifecycle.Settled)
	w.checkUpgradeOfModes(shop, 1)
}

// checkUpgradeOfModes upgrades an installation of testdata/modes.yaml, with restarts before and after.
func (w *testbed) checkUpgradeOfModes(shop Desired, installed int) {
	t := w.t
	data := func() (all []any) {
		for _, o := range [][2]string{{"Secret", "login"}, {"Secret", "seed"}, {"PersistentVolumeClaim", "data"}} {
			u := w.get("v1", o[0], "d8a-shop-"+o[1])
			require.NotNil(t, u, o)
			all = append(all, u.GetUID(), u.GetDeletionTimestamp(), u.Object["data"])
		}
		return all
	}
	before := data()
	for revision := installed; revision < installed+2; revision++ {
		w.restartWith(&shop)
		w.waitState(shop, lifecycle.Settled)
		require.Equal(t, revision, w.revision(shop).Number, "a restart makes no revision")
		shop.Settings = map[string]any{"replicas": int64(2 + revision - installed)}
		c, err := w.Diff(t.Context(), shop.InstanceName(), debug.Wanted{Settings: shop.Settings})
		require.NoError(t, err)
		for _, o := range c.Plan.Objects {
			assert.Equal(t, o.Ref.Name == "d8a-shop-welcome", o.Op == plan.OpDelete, o.Ref)
		}
		w.update(shop)
		w.waitState(shop, lifecycle.Settled)
		assert.Equal(t, fmt.Sprint("upgrade ", revision+1), w.data("d8a-shop-release", "mode"))
		assert.Equal(t, before, data())
		assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-welcome"), "other kinds are pruned, as with Nelm")
	}
	w.restartWith(&shop)
	w.waitState(shop, lifecycle.Settled)
	w.lose("v1", "Secret", "d8a-shop-login")
	w.waitFor("a kept Secret is restored", func() bool { return w.get("v1", "Secret", "d8a-shop-login") != nil })
	w.waitRemoved(shop)
	assert.Nil(t, w.get("v1", "PersistentVolumeClaim", "d8a-shop-data"), "a kept claim still belongs to the release")
}

func TestChangesThatOnlyAHookOrAnUpgradeShowsAreApplied(t *testing.T) {
	w := newSignedTestbed(t)
	hook := `{apiVersion: v1, kind: ConfigMap, metadata: {name: "d8a-shop-{{ randAlphaNum 8 | lower }}", annotations: {helm.sh/hook: pre-upgrade}}, data: {edition: {{ .Platform.deckhouseEdition }} } }`
	w.pack("v1.0.0", map[string]string{"templates/all.yaml": hook})
	w.pack("v1.1.0", map[string]string{"templates/all.yaml": hook, "templates/new.yaml": "{{ if .Release.IsUpgrade }}{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-migrated}}{{ end }}"})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.waitState(shop, lifecycle.Settled)
	shop.Version = "v1.1.0"
	w.update(shop)
	w.waitState(shop, lifecycle.Settled)
	assert.NotNil(t, w.get("v1", "ConfigMap", "d8a-shop-migrated"))
	w.SetPlatform(Platform{Values: map[string]any{"deckhouseEdition": "EE"}})
	w.waitState(shop, lifecycle.Settled)
	assert.Equal(t, 3, w.revision(shop).Number, "a hook with a random name has changed")
}

func TestClaimIsKeptIfTheInstallationCannotBeRendered(t *testing.T) {
	w := newSignedTestbed(t)
	w.pack("v1.0.0", map[string]string{"templates/claim.yaml": claimTemplate})
	w.pack("v1.1.0", map[string]string{"templates/claim.yaml": `{{ if .Release.IsInstall }}{{ fail "upgrades only" }}{{ end }}`})
	w.pack("v1.2.0", nil)
	shop := w.desired("shop", "v1.0.0")
	w.start()
	for _, version := range []string{"v1.0.0", "v1.1.0", "v1.2.0"} {
		shop.Version = version
		w.update(shop)
		w.waitState(shop, lifecycle.Settled)
		assert.Equal(t, version == "v1.2.0", w.get("v1", "PersistentVolumeClaim", "d8a-shop-data") == nil, version)
	}
	assert.Contains(t, w.log(), "can't be rendered as an installation")
}

func TestEndOfMaintenanceRemovesAddedFields(t *testing.T) {
	w := newSignedTestbed(t)
	w.pack("v1.0.0", nil)
	shop := w.desired("shop", "v1.0.0")
	shop.Maintenance = true
	w.start(shop)
	w.waitState(shop, lifecycle.Settled)
	for manager, patch := range map[string]string{
		"kubectl-edit": `{"spec":{"template":{"spec":{"containers":[{"name":"server","command":["sleep"]}]}}}}`,
		"kubectl-set":  `{"spec":{"template":{"spec":{"containers":[{"name":"server","env":[{"name":"DEBUG","value":"1"}]}]}}}}`,
		"k9s":          `{"metadata":{"finalizers":["example.com/protected"]}}`,
		"an-operator":  `{"metadata":{"annotations":{"example.com/seen":"yes"}}}`,
	} {
		_, err := w.client.Patch(t.Context(), w.mapping("apps/v1", "Deployment"), w.ns, "d8a-shop-server", types.StrategicMergePatchType, []byte(patch), cluster.WriteOptions{Manager: manager})
		require.NoError(t, err)
	}
	c, err := w.Diff(t.Context(), shop.InstanceName(), debug.Wanted{})
	require.NoError(t, err)
	assert.True(t, slices.ContainsFunc(c.Plan.Objects, func(o *plan.Object) bool { return o.Op == plan.OpUpdate }), "the diff shows the removal")
	shop.Maintenance = false
	w.restartWith(&shop)
	w.waitState(shop, lifecycle.Settled)
	server := w.get("apps/v1", "Deployment", "d8a-shop-server")
	containers, _, _ := unstructured.NestedSlice(server.Object, "spec", "template", "spec", "containers")
	assert.NotContains(t, containers[0], "command")
	assert.NotContains(t, containers[0], "env")
	assert.Equal(t, "yes", server.GetAnnotations()["example.com/seen"])
	assert.Equal(t, []string{"example.com/protected"}, server.GetFinalizers())
	_, err = w.client.Patch(t.Context(), w.mapping("apps/v1", "Deployment"), w.ns, "d8a-shop-server", types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), cluster.WriteOptions{})
	require.NoError(t, err)
}

func TestStuckUpgradeRestoresTheInstalledVersion(t *testing.T) {
	w := newSignedTestbed(t)
	w.pack("v1.0.0", nil)
	w.pack("v1.0.2", map[string]string{"openapi/settings.yaml": settingsSchema + "required: [token]\n"})
	w.pack("v1.0.3", map[string]string{"hooks/peers.sh": w.shell("peers", "kubernetes: [{name: all, apiVersion: v1, kind: Service}]", "exit 1")})
	w.pack("v1.0.4", map[string]string{"templates/migrate.yaml": failingHook("pre-upgrade")})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.waitState(shop, lifecycle.Settled)
	for i, stuck := range []status.Type{status.ReadyOnFilesystem, status.Configured, status.HooksProcessed, status.ManifestsApplied} {
		shop.Version = fmt.Sprint("v1.0.", i+1)
		w.update(shop)
		for range 2 {
			w.waitFor(string(stuck)+" fails", func() bool { known, _ := w.store.Get(shop.InstanceName()); return known.Failed(stuck) })
			w.waitRestored("d8a-shop-config")
			require.Equal(t, "v1.0.0", w.data("d8a-shop-config", "version"))
			w.restartWith(&shop)
		}
	}
	w.stop()
	w.begin(shop)
	w.Keep(shop)
	w.waitRestored("d8a-shop-config")
}

func TestFailureAfterTheMainStageDoesNotRestorePrunedObjects(t *testing.T) {
	w := newSignedTestbed(t)
	w.pack("v1.0.0", map[string]string{"templates/old.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-old}}"})
	w.pack("v1.1.0", map[string]string{"templates/migrate.yaml": failingHook("post-upgrade")})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.waitState(shop, lifecycle.Settled)
	shop.Version = "v1.1.0"
	w.update(shop)
	w.waitState(shop, lifecycle.Failed)
	w.waitRestored("d8a-shop-config")
	assert.Equal(t, "v1.1.0", w.data("d8a-shop-config", "version"))
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-old"))
}

func TestErrorOfAnEarlierVersionIsCleared(t *testing.T) {
	w := newSignedTestbed(t)
	w.pack("v1.0.0", map[string]string{"templates/migrate.yaml": failingHook("pre-install")})
	w.pack("v1.1.0", map[string]string{"templates/gate.yaml": strings.Replace(gatedHook, "migrate", "gated", 1)})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	assert.NotEmpty(t, w.waitFalse(shop, status.ManifestsApplied, status.ReasonApplyManifestsFailed))
	shop.Version = "v1.1.0"
	w.update(shop)
	w.waitFor("the next apply is waiting", func() bool {
		known, _ := w.store.Get(shop.InstanceName())
		return w.revision(shop).Number == 2 && strings.Contains(fmt.Sprint(known.Tracking), "d8a-shop-gated")
	})
	assert.Empty(t, w.condition(shop, status.ManifestsApplied).Message, "apply would take it for the result of the new version")
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: gate}}`)
	w.ready(shop)
}
