package release

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const claimSpec = "spec: {accessModes: [ReadWriteOnce], storageClassName: standin, resources: {requests: {storage: 1Gi}}}"

func newClaim(name, annotations string) string {
	return fmt.Sprintf("---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s, annotations: {%s}}, %s}\n", name, annotations, claimSpec)
}

// newDatabase returns a StatefulSet whose claims Kubernetes deletes at every occasion. One of them has a keep mark.
func newDatabase(replicas int) string {
	return fmt.Sprintf(`---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, labels: {packages.deckhouse.io/instance: shop}}
spec:
  replicas: %d
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
  volumeClaimTemplates:
  - {metadata: {name: data}, %[2]s}
  - {metadata: {name: marked, annotations: {helm.sh/resource-policy: keep}}, %[2]s}
`, replicas, claimSpec)
}

func retainWhenDeleted(database string) string {
	return strings.Replace(database, "whenDeleted: Delete", "whenDeleted: Retain", 1)
}

// readClaims returns the UIDs of the claims that aren't being deleted.
func (w *testbed) readClaims() map[string]types.UID {
	w.t.Helper()
	claims, err := w.service.listClaims(w.t.Context(), identity{namespace: w.ns})
	require.NoError(w.t, err)
	uids := map[string]types.UID{}
	for _, claim := range claims {
		uids[claim.GetName()] = claim.GetUID()
	}
	return uids
}

func (w *testbed) waitForOwner(claim string) {
	w.t.Helper()
	isOwned := func() bool { return len(w.get("v1", claimKind, claim).GetOwnerReferences()) > 0 }
	require.Eventually(w.t, isOwned, time.Minute, 50*time.Millisecond)
}

func (w *testbed) suspend() []string {
	w.t.Helper()
	kept, err := w.service.Suspend(w.t.Context(), w.ns, "shop", nil)
	require.NoError(w.t, err)
	return kept
}

func (w *testbed) previewUnused(text string) (names []string) {
	w.t.Helper()
	p, err := w.service.Preview(w.t.Context(), w.request(text))
	require.NoError(w.t, err)
	for _, f := range p.Findings.Effects() {
		if f.Type == "data" && f.Severity == plan.SeverityWarning && f.Object.Kind == claimKind {
			names = append(names, f.Object.Name)
		}
	}
	for _, o := range p.Objects {
		assert.Empty(w.t, o.ListLostClaims(), o.Ref)
	}
	return names
}

func TestOnlyTheDeletionOfTheApplicationDeletesBoundClaims(t *testing.T) {
	w := newTestbed(t)
	all := config + newClaim("files", "") + newDatabase(2)
	w.upgrade(all)
	w.waitForOwner("data-db-1")
	claims := w.readClaims()
	require.Len(t, claims, 5)

	smaller := config + newDatabase(1)
	assert.ElementsMatch(t, []string{"files", "data-db-1", "marked-db-1"}, w.previewUnused(smaller))
	assert.Len(t, w.upgrade(smaller).KeptClaims, 3)
	assert.ElementsMatch(t, []string{"data-db-0", "marked-db-0"}, w.previewUnused(config), "the others are unused already")

	assert.Len(t, w.upgrade(config).KeptClaims, 5)
	assert.Nil(t, w.get("apps/v1", "StatefulSet", "db"))
	assert.Equal(t, claims, w.readClaims())

	assert.Empty(t, w.upgrade(all).KeptClaims, "the release takes the claims back")
	w.waitForOwner("data-db-1")
	assert.Len(t, w.suspend(), 5)
	assert.Nil(t, w.get("apps/v1", "StatefulSet", "db"))
	assert.Len(t, w.suspend(), 3, "a restarted controller names those without a keep mark")
	assert.Len(t, w.upgrade(config).KeptClaims, 3, "the version after a suspension may lack them")
	assert.Equal(t, claims, w.readClaims())
	hasClaims, err := w.service.HasClaims(t.Context(), w.ns, "shop")
	require.NoError(t, err)
	assert.True(t, hasClaims)

	w.uninstall()
	assert.Equal(t, map[string]types.UID{"marked-db-0": claims["marked-db-0"], "marked-db-1": claims["marked-db-1"]}, w.readClaims())
}

func TestAKeepMarkWinsOverTheStatefulSetOfADeletedApplication(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(newDatabase(1))
	w.waitForOwner("marked-db-0")
	marked := w.readClaims()["marked-db-0"]
	w.uninstall()
	assert.Nil(t, w.get("apps/v1", "StatefulSet", "db"))
	assert.Equal(t, map[string]types.UID{"marked-db-0": marked}, w.readClaims())
}

func TestRetainKeepsAClaimThatTheReleaseKeptBefore(t *testing.T) {
	t.Parallel()
	for name, removeDatabase := range map[string]func(*testbed){
		"uninstall":  (*testbed).uninstall,
		"suspension": func(w *testbed) { w.suspend() },
		"update":     func(w *testbed) { w.upgrade(config) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			w.upgrade(newDatabase(1) + newClaim("files", ""))
			w.waitForOwner("data-db-0")
			claims := w.readClaims()
			w.suspend()
			w.upgrade(retainWhenDeleted(newDatabase(1)))

			removeDatabase(w)
			w.uninstall()
			delete(claims, "files")
			assert.Equal(t, claims, w.readClaims())
		})
	}
}

func TestRetainKeepsTheClaimOfARecreatedStatefulSet(t *testing.T) {
	w := newTestbed(t)
	database := strings.Replace(newDatabase(1), "{name: db,", "{name: db, annotations: {werf.io/delete-policy: before-creation},", 1)
	w.upgrade(database)
	w.waitForOwner("data-db-0")
	claims := w.readClaims()
	w.upgrade(retainWhenDeleted(database))

	w.uninstall()
	w.uninstall() // as after a failed hook of afterDeleteHelm
	assert.Equal(t, claims, w.readClaims())
}

func TestDeletePoliciesSpareBoundClaims(t *testing.T) {
	w := newTestbed(t)
	text := config +
		newClaim("recreated", "helm.sh/hook: 'pre-install,pre-upgrade'") +
		newClaim("swept", "helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-succeeded") +
		newClaim("immutable", "werf.io/delete-policy: before-creation-if-immutable") +
		strings.Replace(newDatabase(1), "{name: db,", "{name: db, annotations: {werf.io/delete-policy: before-creation},", 1)
	w.upgrade(text)
	w.waitForOwner("data-db-0")
	claims := w.readClaims()
	require.Len(t, claims, 5)
	assert.NotContains(t, w.get("v1", claimKind, "swept").GetAnnotations(), helm.ReleaseNameAnnotation)
	set := w.get("apps/v1", "StatefulSet", "db").GetUID()

	w.upgrade(strings.ReplaceAll(text, "ReadWriteOnce", "ReadWriteMany"))
	assert.NotEqual(t, set, w.get("apps/v1", "StatefulSet", "db").GetUID())
	assert.Equal(t, claims, w.readClaims())
}

func TestAnotherOwnerOfABoundClaimStays(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config + configMap("owner", ""))
	owner := w.get("v1", "ConfigMap", "owner").GetUID()
	w.make(fmt.Sprintf("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: owned, "+
		"ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: %s}]}, %s}", owner, claimSpec), "operator")
	isBound := func() bool { return object.Field(w.get("v1", claimKind, "owned").Object, "spec", "volumeName") != nil }
	require.Eventually(t, isBound, time.Minute, 50*time.Millisecond)

	assert.Len(t, w.upgrade(config).KeptClaims, 1)
	hasClaims, err := w.service.HasClaims(t.Context(), w.ns, "shop")
	require.NoError(t, err)
	assert.True(t, hasClaims)
	assert.Len(t, w.suspend(), 1)
	assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-config"))
	assert.NotNil(t, w.get("v1", "ConfigMap", "owner"))
	assert.NotContains(t, w.get("v1", claimKind, "owned").GetAnnotations(), helm.ReleaseNameAnnotation)

	w.uninstall()
	assert.NotNil(t, w.get("v1", "ConfigMap", "owner"), "no revision lists it after a suspension")
}

const password = "---\n{apiVersion: v1, kind: Secret, metadata: {name: password}, stringData: {password: generated}}\n"

func TestASuspensionKeepsTheSecretsOfAReleaseWithClaims(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		objects                     string
		isKept, outlivesApplication bool
	}{
		"a claim":          {objects: newClaim("files", ""), isKept: true},
		"a retained claim": {objects: retainWhenDeleted(newDatabase(1)), isKept: true, outlivesApplication: true},
		"no claim":         {objects: config},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			w.upgrade(password + test.objects)

			w.suspend()
			assert.Equal(t, test.isKept, w.get("v1", "Secret", "password") != nil)
			w.uninstall()
			assert.Equal(t, test.outlivesApplication, w.get("v1", "Secret", "password") != nil)
		})
	}
}

func TestAKeptSecretReturnsToTheRelease(t *testing.T) {
	w := newTestbed(t)
	all := password + newClaim("files", "")
	w.upgrade(all)
	uid := w.get("v1", "Secret", "password").GetUID()

	w.suspend()
	w.suspend() // as after a restart of the controller
	w.upgrade(all)
	assert.Equal(t, uid, w.get("v1", "Secret", "password").GetUID())

	w.suspend()
	w.make(fmt.Sprintf("{apiVersion: v1, kind: Secret, metadata: {name: copy, labels: {%s: %q}, annotations: {tazuna.pepabo.com/kept-for: %s.shop, %s}}}",
		plan.KeptLabel, uid, w.ns, w.marks()), "kubectl")
	w.upgrade(config)
	w.uninstall()
	assert.Nil(t, w.get("v1", "Secret", "password"), "the version after the suspension lacks it")
	assert.NotNil(t, w.get("v1", "Secret", "copy"))
}

func TestAnUnboundClaimIsDeleted(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(config + strings.Replace(newClaim("typo", "werf.io/track-termination-mode: NonBlocking"), "standin", "missing", 1))
	assert.Empty(t, w.upgrade(config).KeptClaims)
	assert.Empty(t, w.readClaims())
}
