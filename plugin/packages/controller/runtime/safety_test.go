//go:build unix

package runtime

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

const claimTemplate = `apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: d8a-{{ .Application.Instance.Name }}-data
  annotations: {werf.io/track-termination-mode: NonBlocking}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
`

func TestReleaseWithClaimsWaitsForItsApplication(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", map[string]string{"templates/claim.yaml": claimTemplate})
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.ready(shop)
	uid := w.get("v1", "PersistentVolumeClaim", "d8a-shop-data").GetUID()
	w.stop()
	w.start()
	w.waitFor("the release is kept", func() bool { return strings.Contains(w.log(), "because it has PVCs") })
	w.update(shop)
	w.ready(shop)
	assert.Equal(t, uid, w.get("v1", "PersistentVolumeClaim", "d8a-shop-data").GetUID())
}

func TestNothingIsRenderedWithInvalidPlatformValues(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", map[string]string{"templates/class.yaml": `{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-class}, data: {class: {{ .Platform.applications.ingressClass }} } }`})
	class := func(name string) Platform {
		return Platform{Values: map[string]any{"applications": map[string]any{"ingressClass": name}}}
	}
	shop := w.desired("shop", "v1.0.0")
	w.start()
	w.SetPlatform(class("first"))
	w.update(shop)
	w.ready(shop)
	w.SetPlatform(Platform{Err: errors.New("a typo")})
	w.ReportMissing(shop.InstanceName(), nil)
	w.waitFor("the status has the error", func() bool { return strings.Contains(w.condition(shop, status.ManifestsApplied).Message, "a typo") })
	assert.Equal(t, "first", w.data("d8a-shop-class", "class"))
	for _, name := range []string{"second", "third"} {
		w.SetPlatform(class(name))
		w.waitFor("a valid change starts a run", func() bool { return w.data("d8a-shop-class", "class") == name })
	}
}

func TestNewVersionWaitsForAnUnknownFact(t *testing.T) {
	w := newTestbed(t)
	w.pack("v1.0.0", nil)
	w.pack("v1.1.0", nil)
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.ready(shop)
	w.SetClusterInfo(ClusterInfo{Modules: map[string]string{"ingress": ""}})
	shop.Version, shop.AppliedVersion, shop.Installed = "v1.1.0", "v1.0.0", true
	w.update(shop)
	w.waitFor("the version waits", func() bool {
		c := w.condition(shop, status.RequirementsMet)
		return c.Status == metav1.ConditionUnknown && c.Message != ""
	})
	known, _ := w.store.Get(shop.InstanceName())
	summary := status.Judge(known, status.Reported{
		WantedVersion: "v1.1.0", CurrentVersion: "v1.0.0", Conditions: []metav1.Condition{{Type: status.ExternalInstalled, Status: metav1.ConditionTrue}},
	}).Summary
	assert.Contains(t, summary.Message, "the objects of v1.0.0 are kept. The requirements are not met")
	assert.NotNil(t, w.get("apps/v1", "Deployment", "d8a-shop-server"))
	w.modules("ingress")
	w.ready(shop)
}
