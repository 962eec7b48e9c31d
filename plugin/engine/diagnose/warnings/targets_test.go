package warnings

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

// newTLSSecret returns the Secret t. Its certificate begins and ends some days from now.
func newTLSSecret(t *testing.T, meta string, begin, end int, hosts ...string) string {
	t.Helper()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{NotBefore: now.AddDate(0, 0, begin), NotAfter: now.AddDate(0, 0, end), DNSNames: hosts}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw})
	return newObject("v1", "Secret", "t", meta, "data: {tls.crt: "+base64.StdEncoding.EncodeToString(text)+"}")
}

func TestCertificateThatEndsWithinAWeek(t *testing.T) {
	const managed = "annotations: {cert-manager.io/certificate-name: t}"
	ingress := newObject("networking.k8s.io/v1", "Ingress", "i", "", "spec: {tls: [{secretName: t}, {secretName: t}]}")
	gateway := newObject("gateway.networking.k8s.io/v1", "Gateway", "g", "", "spec: {listeners: [{tls: {certificateRefs: [{name: t}]}}]}")
	expired := newTLSSecret(t, "", -90, -1)
	const want = "the certificate in Secret t expired on 2026-02-28 at 12:00 UTC"
	checkScenarios(t, map[string]scenario{
		"expired":        {ingress, expired, want},
		"recorded":       {ingress + expired, "", want},
		"of a Gateway":   {gateway, expired, want},
		"mounted":        {newSet(1, "volumes: [{name: v, secret: {secretName: t}}]"), expired, want},
		"unused":         {expired, "", ""},
		"in six days":    {ingress, newTLSSecret(t, "", 0, 6), ".* expires on 2026-03-07 .*"},
		"in eight days":  {ingress, newTLSSecret(t, "", -90, 8), ""},
		"short-lived":    {ingress, newTLSSecret(t, managed, -3, 3), ""},
		"not renewed":    {ingress, newTLSSecret(t, managed, -5, 1), ".* expires on .*"},
		"no certificate": {ingress, newObject("v1", "Secret", "t", "", "data: {tls.crt: YQ==}"), ""},
	})
}

func TestCertificateMustCoverItsHosts(t *testing.T) {
	ingress := func(tls string) string {
		return newObject("networking.k8s.io/v1", "Ingress", "i", "", "spec: {tls: ["+tls+"]}")
	}
	secret := newTLSSecret(t, "", 0, 90, "shop.example", "*.api.example")
	const want = "the certificate in Secret t doesn't cover "
	checkScenarios(t, map[string]scenario{
		"covered":            {ingress("{secretName: t, hosts: [shop.example, v1.api.example, '*.api.example']}"), secret, ""},
		"in a second entry":  {ingress("{secretName: t, hosts: [shop.example]}, {secretName: t, hosts: [new.example]}"), secret, want + "new.example"},
		"below the wildcard": {ingress("{secretName: t, hosts: [a.v1.api.example]}"), secret, want + "a.v1.api.example"},
		"without the Secret": {ingress("{secretName: t}, {hosts: [new.example]}"), secret, ""},
	})
}

func TestUsedClaimInDeletion(t *testing.T) {
	set := newObject("apps/v1", "StatefulSet", "web", "", "spec: {volumeClaimTemplates: [{metadata: {name: data}}]}")
	pod := strings.Replace(newPod(isReady), "nodeName: a", "volumes: [{name: data, persistentVolumeClaim: {claimName: data-0}}]", 1)
	deletion := "deletionTimestamp: " + at("11:00")
	deleted := newObject("v1", "PersistentVolumeClaim", "data-0", deletion, "")
	operated := newObject("apps/v1", "StatefulSet", "web", ownedBy("example.org/v1", "Database", "db"), "")
	const want = "PVC data-0 is being deleted.*"
	checkScenarios(t, map[string]scenario{
		"deleted":          {set, pod + deleted, want},
		"of an operator":   {newObject("example.org/v1", "Database", "db", "", ""), operated + pod + deleted, want},
		"healthy":          {set, pod + newObject("v1", "PersistentVolumeClaim", "data-0", "", ""), ""},
		"another workload": {strings.ReplaceAll(set, "web", "db"), pod + deleted, ""},
		"scaled down":      {set, strings.Replace(pod, "labels:", deletion+", labels:", 1) + deleted, ""},
		"reports itself":   {set + deleted, pod, ""},
	})

	messages, unchecked := scenario{recorded: set, others: pod + deleted}.find(t, &stub.Reader{Forbidden: "PersistentVolumeClaim"}, 1)
	assert.Empty(t, messages)
	assert.Equal(t, "you may not list PersistentVolumeClaim", unchecked)
}

func TestServiceThatAlsoSelectsPodsWithoutItsPort(t *testing.T) {
	service := newService("app: web", "{port: 80, targetPort: 8080}")
	beside := func(owner, container, status string) string {
		meta := "labels: {app: web}, " + ownedBy("apps/v1", "StatefulSet", owner)
		return newPod(isReady) + newObject("v1", "Pod", "other", meta, "spec: {containers: [{"+container+"}]}, status: {"+status+"}")
	}
	const want = "it also selects StatefulSet worker, which doesn't declare port 8080"
	checkScenarios(t, map[string]scenario{
		"no port":        {service, beside("worker", "", isReady), want},
		"another port":   {service, beside("worker", "ports: [{containerPort: 9090}]", isReady), want},
		"in an argument": {service, beside("canary", "args: ['--port=8080']", isReady), ""},
		"not ready":      {service, beside("worker", "", ""), ""},
		"an older Pod":   {service, beside("web", "", isReady), ""},
		"named port":     {newService("app: web", "{port: 80, targetPort: http}"), beside("worker", "", isReady), ""},
	})
}
