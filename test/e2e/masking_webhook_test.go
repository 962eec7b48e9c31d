package e2e

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// injectSecret makes the server add a secret to the objects with the label extend. It uses a webhook,
// since the ready-made servers have no MutatingAdmissionPolicy.
func (w *masking) injectSecret(t *testing.T) {
	t.Helper()
	value := base64.StdEncoding.EncodeToString([]byte(w.next()))
	server := startPatchingWebhook(t, `[{"op": "add", "path": "/data/injected", "value": "`+value+`"}]`)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	labels := m{"extend": "yes"}
	rule := m{"apiGroups": list(""), "apiVersions": list("v1"), "operations": list("CREATE", "UPDATE"), "resources": list("secrets", "configmaps")}
	configuration := encode(m{
		"apiVersion": "admissionregistration.k8s.io/v1",
		"kind":       "MutatingWebhookConfiguration",
		"metadata":   m{"name": w.namespace},
		"webhooks": list(m{
			"name":                    "inject.masking.example",
			"admissionReviewVersions": list("v1"),
			"sideEffects":             "None",
			"clientConfig":            m{"url": server.URL, "caBundle": ca},
			"namespaceSelector":       m{"matchLabels": m{"kubernetes.io/metadata.name": w.namespace}},
			"objectSelector":          m{"matchLabels": labels},
			"rules":                   list(rule),
		}),
	})
	w.kubectl(t, "create", "-f", w.file(t, "webhook.json", configuration))
	w.deleteAtEnd(t, resourceOf("admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"), w.namespace)

	probe := encode(m{"apiVersion": "v1", "kind": "ConfigMap", "metadata": m{"name": "probe", "labels": labels}, "data": m{"a": "b"}})
	file := w.file(t, "probe.json", probe)
	require.Eventually(t, func() bool {
		created := w.site.run(t, w.env(), "kubectl", "create", "--dry-run=server", "-o", "json", "-f", file)
		return strings.Contains(created.stdout, value)
	}, established, waitPause, "the webhook is not active")
}

// startPatchingWebhook answers every admission review with the same JSON patch.
func startPatchingWebhook(t *testing.T, patch string) *httptest.Server {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review struct{ Request struct{ UID string } }
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&review))
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(m{
			"apiVersion": "admission.k8s.io/v1",
			"kind":       "AdmissionReview",
			"response":   m{"uid": review.Request.UID, "allowed": true, "patchType": "JSONPatch", "patch": []byte(patch)},
		}))
	}))
	t.Cleanup(server.Close)
	return server
}
