package release

import (
	"encoding/base64"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/release/common"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// forge writes a revision like a user with write access to Secrets in the namespace.
// Revisions from before signing was introduced have the same format.
func (w *testbed) forge(number int, status common.Status, r Request) {
	w.t.Helper()
	sum, err := r.Checksum()
	require.NoError(w.t, err)
	body, err := encode(&Revision{
		Namespace: w.ns, Name: r.Name(), Number: number, Status: status, Package: r.Package, Version: r.Version,
		Checksum: sum, Objects: r.Objects, Hooks: r.Hooks,
	}, 1)
	require.NoError(w.t, err)
	_ = w.client.Delete(w.t.Context(), secrets(), w.ns, secretName(r.Name(), number), cluster.DeleteOptions{})
	_, err = w.client.Create(w.t.Context(), secrets(), body, cluster.WriteOptions{})
	require.NoError(w.t, err)
}

// old creates a release without signatures.
func (w *testbed) old(text string) {
	w.t.Helper()
	unsigned := &Service{Cluster: w.client}
	_, err := unsigned.Upgrade(w.t.Context(), w.request(text))
	require.NoError(w.t, err)
	for _, r := range w.record().revisions {
		assert.Equal(w.t, claimed, r.trust)
		assert.NotContains(w.t, r.stored.GetAnnotations(), signatureAnnotation)
	}
}

// entered reports whether the index has an entry for the release.
func (w *testbed) entered() bool {
	w.t.Helper()
	index, err := w.client.Get(w.t.Context(), secrets(), w.ns, IndexName)
	require.NoError(w.t, err)
	_, ok, err := unstructured.NestedString(index.Object, "data", w.ns+".shop")
	require.NoError(w.t, err)
	return ok
}

// TestUnsignedRecordThatIsUpToDateIsSigned: no object is changed and no revision added.
func TestUnsignedRecordThatIsUpToDateIsSigned(t *testing.T) {
	w := newTestbed(t)
	text := config + job("d8a-shop-goodbye", "helm.sh/hook: pre-delete", "")
	w.old(text)
	before := w.get("v1", "ConfigMap", "d8a-shop-config")

	out := w.upgrade(text)
	assert.False(t, out.Upgraded)
	assert.Empty(t, out.Ignored)
	assert.Equal(t, "1 deployed", standing(w.history()))
	assert.Equal(t, proven, latest(w.history()).trust)
	assert.Equal(t, before.GetResourceVersion(), w.get("v1", "ConfigMap", "d8a-shop-config").GetResourceVersion())

	w.uninstall()
	assert.NotNil(t, w.get("batch/v1", "Job", "d8a-shop-goodbye"), "the hook isn't deleted")
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
	assert.False(t, w.entered(), "nothing is stored about a deleted release")
}

// TestUnsignedRecordIsUpgraded: objects that are no longer in the templates are deleted.
// Listed objects without the release's annotations stay.
func TestUnsignedRecordIsUpgraded(t *testing.T) {
	w := newTestbed(t)
	w.old(config + configMap("d8a-shop-old", ""))
	w.make(configMap("foreign", ""), "other-user")
	w.forge(1, common.StatusDeployed, w.request(config+configMap("d8a-shop-old", "")+configMap("foreign", "")))

	out := w.upgrade(strings.Replace(config, `"1"`, `"2"`, 1))
	assert.Equal(t, "1 superseded, 2 deployed", standing(w.history()))
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-old"))
	assert.NotNil(t, w.get("v1", "ConfigMap", "foreign"))
	assert.Contains(t, strings.Join(out.Ignored, "\n"), "lists objects without the release's annotations, which are left alone: ConfigMap "+w.ns+"/foreign")
	assert.Equal(t, []trust{claimed, proven}, []trust{w.history()[0].trust, w.history()[1].trust}, "the old revision stays unsigned, and the new one is signed")
}

// TestUnsignedRecordWithOtherObjectsIsUpgraded: a forged record can't prevent an upgrade by claiming
// to be up to date.
func TestUnsignedRecordWithOtherObjectsIsUpgraded(t *testing.T) {
	w := newTestbed(t)
	w.old(config)
	forged := w.request(config)
	sum, err := forged.Checksum()
	require.NoError(t, err)
	body, err := encode(&Revision{Namespace: w.ns, Name: forged.Name(), Number: 2, Status: common.StatusDeployed, Checksum: sum, Objects: load(t, configMap("a", ""))}, 1)
	require.NoError(t, err)
	_, err = w.client.Create(t.Context(), secrets(), body, cluster.WriteOptions{})
	require.NoError(t, err)
	out := w.upgrade(config)
	assert.True(t, out.Upgraded)
	assert.Equal(t, "the record isn't signed, and differs from the rendered objects", out.Why)
}

// TestForgedRevisionTouchesNothing: the upgrade and the uninstall succeed, and neither
// changes the objects that the forged revision lists.
func TestForgedRevisionTouchesNothing(t *testing.T) {
	t.Parallel()
	other := func(kind, name, namespace, more string) string {
		return "---\n{apiVersion: v1, kind: " + kind + ", metadata: {name: " + name + ", namespace: " + namespace + more + "}}\n"
	}
	for name, signed := range map[string]bool{"unsigned release": false, "signed release": true} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			target := w.ns + "-other"
			w.make("{apiVersion: v1, kind: Namespace, metadata: {name: "+target+"}}", "test")
			t.Cleanup(func() {
				_ = w.client.Delete(t.Context(), w.mapping("v1", "Namespace"), "", target, cluster.DeleteOptions{})
			})
			marks := ", annotations: {meta.helm.sh/release-name: " + w.ns + ".shop, meta.helm.sh/release-namespace: " + w.ns + "}"
			victim := load(t, other("ConfigMap", "victim", target, marks))[0]
			_, err := w.client.Create(t.Context(), w.mapping("v1", "ConfigMap"), victim.Body, cluster.WriteOptions{})
			require.NoError(t, err)
			if signed {
				w.upgrade(config)
			} else {
				w.old(config)
			}
			forged := w.request(config + other("ConfigMap", "victim", target, marks) +
				"---\n{apiVersion: v1, kind: Namespace, metadata: {name: " + target + marks + "}}\n" +
				"---\n{apiVersion: example.com/v1, kind: Unserved, metadata: {name: x}}\n")
			for i, event := range []helm.Event{helm.PreDelete, helm.PostDelete, helm.PreUpgrade, helm.PostUpgrade} {
				hook := load(t, other("ConfigMap", "made-"+string(rune('a'+i)), target, ""))[0]
				forged.Hooks = append(forged.Hooks, helm.Hook{Object: hook, Events: []helm.Event{event}})
			}
			untouched := func() {
				t.Helper()
				list, err := w.client.List(t.Context(), w.mapping("v1", "ConfigMap"), cluster.ListOptions{Namespace: target})
				require.NoError(t, err)
				for _, u := range list {
					assert.NotContains(t, u.GetName(), "made-")
				}
				live, err := w.client.Get(t.Context(), w.mapping("v1", "ConfigMap"), target, "victim")
				require.NoError(t, err)
				assert.Nil(t, live.GetDeletionTimestamp())
				live, err = w.client.Get(t.Context(), w.mapping("v1", "Namespace"), "", target)
				require.NoError(t, err)
				assert.Nil(t, live.GetDeletionTimestamp())
			}

			w.forge(1, common.StatusDeployed, forged)
			w.forge(2, common.StatusUninstalling, forged)
			uid := w.get("v1", "ConfigMap", "d8a-shop-config").GetUID()
			out := w.upgrade(strings.Replace(config, `"1"`, `"2"`, 1))
			untouched()
			assert.True(t, out.Deployed)
			assert.NotEmpty(t, out.Ignored)
			assert.Equal(t, uid, w.get("v1", "ConfigMap", "d8a-shop-config").GetUID(), "the application isn't recreated")

			w.forge(9, common.StatusDeployed, forged)
			var warnings []string
			w.service.Warn = func(_, text string) { warnings = append(warnings, text) }
			w.uninstall()
			untouched()
			assert.Contains(t, strings.Join(warnings, "\n"), "sh.helm.release.v1."+w.ns+".shop.v9 isn't a release record that this controller wrote")
			assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
			assert.Empty(t, w.history())
		})
	}
}

// TestProvenRevisionStaysInItsNamespace: the limit also applies to revisions that this
// program wrote.
func TestProvenRevisionStaysInItsNamespace(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	r := w.record()
	last := *latest(r.revisions)
	last.Number, last.Hooks = 2, nil
	last.Objects = append(last.Objects, load(t, "{apiVersion: v1, kind: Namespace, metadata: {name: "+w.ns+"}}")...)
	last.Hooks = append(last.Hooks, helm.Hook{
		Object: load(t, "{apiVersion: v1, kind: Pod, metadata: {name: made, namespace: kube-system}}")[0], Events: []helm.Event{helm.PreDelete},
	})
	require.NoError(t, r.add(t.Context(), &last))
	var warnings []string
	w.service.Warn = func(_, text string) { warnings = append(warnings, text) }
	w.uninstall()
	assert.Equal(t, []string{"revision 2 lists objects outside of namespace " + w.ns + ", which are left alone: Namespace " + w.ns + ", Pod kube-system/made"}, warnings)
	live, err := w.client.Get(t.Context(), w.mapping("v1", "Namespace"), "", w.ns)
	require.NoError(t, err)
	assert.Nil(t, live.GetDeletionTimestamp())
}

// TestReleaseSurvivesADeletedRecord: the release continues from the annotations of the live objects. An
// unsigned revision can't replace the deleted ones.
func TestReleaseSurvivesADeletedRecord(t *testing.T) {
	w := newTestbed(t)
	lose := func() {
		for _, r := range w.history() {
			if r.stored != nil {
				require.NoError(t, w.client.Delete(t.Context(), secrets(), w.ns, r.stored.GetName(), cluster.DeleteOptions{}))
			}
		}
	}
	w.upgrade(config + configMap("d8a-shop-old", ""))
	w.make(configMap("foreign", ""), "other-user")
	uid := w.get("v1", "ConfigMap", "d8a-shop-config").GetUID()
	lose()
	w.forge(1, common.StatusDeployed, w.request(config))
	out := w.upgrade(config)
	assert.Equal(t, "the last revision, 1, is missing", out.Why)
	assert.Equal(t, "2 deployed", standing(w.history()))
	assert.Equal(t, uid, w.get("v1", "ConfigMap", "d8a-shop-config").GetUID())
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-old"), "an object that was removed from the templates is deleted")

	lose()
	w.uninstall()
	assert.Equal(t, "foreign", w.configMaps())
	assert.False(t, w.entered())
}

// TestEarlierStateOfTheRecord: a user can't prevent an upgrade by restoring an old copy of
// the record.
func TestEarlierStateOfTheRecord(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	copied := latest(w.history()).stored.DeepCopy()
	copied.SetResourceVersion("")
	copied.SetUID("")
	w.upgrade(strings.Replace(config, `"1"`, `"2"`, 1))
	for _, r := range w.history() {
		require.NoError(t, w.client.Delete(t.Context(), secrets(), w.ns, r.stored.GetName(), cluster.DeleteOptions{}))
	}
	_, err := w.client.Create(t.Context(), secrets(), copied.Object, cluster.WriteOptions{})
	require.NoError(t, err)
	out := w.upgrade(config)
	assert.True(t, out.Upgraded)
	assert.Equal(t, "the last revision, 2, is missing", out.Why)
	value, _, _ := unstructured.NestedString(w.get("v1", "ConfigMap", "d8a-shop-config").Object, "data", "a")
	assert.Equal(t, "1", value)
}

func TestUnreadableRevisionBlocksNothing(t *testing.T) {
	w := newTestbed(t)
	w.old(config)
	w.forge(2, common.StatusDeployed, w.request(config))
	secret, err := w.client.Get(t.Context(), secrets(), w.ns, secretName(w.ns+".shop", 2))
	require.NoError(t, err)
	secret.SetManagedFields(nil)
	secret.Object["data"] = map[string]any{"release": base64.StdEncoding.EncodeToString([]byte("rubbish"))}
	_, err = w.client.Update(t.Context(), secrets(), secret.Object, cluster.WriteOptions{})
	require.NoError(t, err)
	assert.True(t, w.upgrade(config).Deployed)
	w.uninstall()
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
}

// TestControllersShareOneKey: this includes controllers that create the key at the same
// time.
func TestControllersShareOneKey(t *testing.T) {
	w := newTestbed(t)
	var all sync.WaitGroup
	for range 5 {
		all.Go(func() { assert.NoError(t, (&Service{Cluster: w.client}).PrepareKey(t.Context(), w.ns)) })
	}
	all.Wait()
	w.upgrade(config)
	second := &Service{Cluster: w.client, KeyNamespace: w.ns}
	out, err := second.Upgrade(t.Context(), w.request(config))
	require.NoError(t, err)
	assert.False(t, out.Upgraded)
	assert.Empty(t, out.Warnings)
}

// TestCopiedAnnotationsDoNotConferOwnership: if another controller copies the release's annotations to an
// object that it owns, that object doesn't belong to the release.
func TestCopiedAnnotationsDoNotConferOwnership(t *testing.T) {
	id := identity{"x", "shop", "x.shop"}
	u := object.Object{Body: map[string]any{}}.Unstructured()
	assert.False(t, id.has(u))
	u.SetAnnotations(id.marks())
	assert.True(t, id.has(u))
	yes := true
	u.SetOwnerReferences([]metav1.OwnerReference{{Kind: "Deployment", Name: "a", Controller: &yes}})
	assert.False(t, id.has(u))
}

// TestTakenNamesBlockNothing: a user with write access to Secrets takes the names of the
// next revisions and makes a revision immutable.
func TestTakenNamesBlockNothing(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	for n := 2; n <= 3; n++ {
		w.make("{apiVersion: v1, kind: Secret, metadata: {name: "+secretName(w.ns+".shop", n)+"}}", "user")
	}
	w.make("{apiVersion: v1, kind: Secret, immutable: true, metadata: {name: "+secretName(w.ns+".shop", 1)+"}}", "user")
	out := w.upgrade(strings.Replace(config, `"1"`, `"2"`, 1))
	assert.Empty(t, out.Ignored)
	assert.Equal(t, "1 superseded, 4 deployed", standing(w.history()))
	w.uninstall()
	assert.Empty(t, w.history())
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
}

// TestDeletedKindHidesNoObjects: another user may delete a definition while the objects of a
// release are searched.
func TestDeletedKindHidesNoObjects(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config)
	maps := w.mapping("v1", "ConfigMap")
	boats := maps
	boats.GVK = schema.GroupVersionKind{Group: "deleted.example.com", Version: "v1", Kind: "Boat"}
	boats.GVR = boats.GVK.GroupVersion().WithResource("boats")
	live, unlisted, err := w.record().listLive(t.Context(), []cluster.Mapping{boats, maps})
	require.NoError(t, err)
	assert.Equal(t, []string{"Boat"}, unlisted)
	assert.Contains(t, live, object.Ref{Kind: "ConfigMap", Namespace: w.ns, Name: "d8a-shop-config"})
}
