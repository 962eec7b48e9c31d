package objects

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// stubServer serves an event that quotes a Secret. It answers requests for Secrets and package versions with the given
// status codes.
func stubServer(t *testing.T, secrets, versions int) *cluster.Client {
	t.Helper()
	status := func(code int) string {
		reason := map[int]string{http.StatusForbidden: "Forbidden", http.StatusBadRequest: "BadRequest", http.StatusNotFound: "NotFound"}[code]
		return fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","status":"Failure","reason":%q,"details":{"name":"x","kind":"applicationpackageversions","group":"deckhouse.io"},"code":%d}`, reason, code)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		code, body := http.StatusOK, ""
		switch r.URL.Path {
		case "/api":
			body = `{"kind":"APIVersions","versions":["v1"]}`
		case "/apis":
			body = `{"kind":"APIGroupList","apiVersion":"v1","groups":[{"name":"deckhouse.io","versions":[{"groupVersion":"deckhouse.io/v1alpha1","version":"v1alpha1"}]}]}`
		case "/api/v1":
			body = `{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"v1","resources":[{"name":"secrets","kind":"Secret","namespaced":true,"verbs":["list"]},` +
				`{"name":"events","kind":"Event","namespaced":true,"verbs":["list"]}]}`
		case "/api/v1/namespaces/demo/events":
			body = `{"kind":"EventList","apiVersion":"v1","items":[{"metadata":{"name":"a","namespace":"demo"},"message":"denied for Kq7vXw2LpR9s",` +
				`"involvedObject":{"apiVersion":"deckhouse.io/v1alpha1","kind":"Application","namespace":"demo","name":"shop"}}]}`
		case "/apis/deckhouse.io/v1alpha1/namespaces/demo/applications":
			body = `{"kind":"ApplicationList","apiVersion":"deckhouse.io/v1alpha1","items":[]}`
		case "/apis/deckhouse.io/v1alpha1":
			body = `{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"deckhouse.io/v1alpha1","resources":[{"name":"applicationpackageversions","kind":"ApplicationPackageVersion","verbs":["get"]},` +
				`{"name":"applications","kind":"Application","namespaced":true,"verbs":["list"]}]}`
		case "/api/v1/namespaces/demo/secrets":
			code, body = secrets, `{"kind":"SecretList","apiVersion":"v1","items":[{"metadata":{"name":"a","namespace":"demo"},"data":{"a":"S3E3dlh3MkxwUjlz"}}]}`
		default:
			code = versions
		}
		if code != http.StatusOK {
			body = status(code)
		}
		w.WriteHeader(code)
		_, err := w.Write([]byte(body))
		assert.NoError(t, err)
	}))
	t.Cleanup(server.Close)
	empty, cache := filepath.Join(t.TempDir(), "kubeconfig"), t.TempDir()
	require.NoError(t, os.WriteFile(empty, nil, 0o600))
	flags := cluster.Flags()
	flags.KubeConfig, flags.APIServer, flags.CacheDir = &empty, &server.URL, &cache
	c, err := cluster.Connect(cluster.Options{Getter: flags, UserAgent: "test", FieldManager: "tazuna", CacheDir: cache})
	require.NoError(t, err)
	return c
}

// Secrets that the user may not read can't be masked, but the events are still shown. After any other error,
// nothing may be printed. The two cases must be distinguished, even if both errors occur.
func TestNothingIsShownIfSecretsAreUnknown(t *testing.T) {
	const ok, forbidden, broken, absent = http.StatusOK, http.StatusForbidden, http.StatusBadRequest, http.StatusNotFound
	app := &api.Application{}
	app.Namespace, app.Name = "demo", "shop"
	masked, unmasked := []string{"denied for " + mask.Hidden}, []string{"denied for Kq7vXw2LpR9s"}
	for name, tt := range map[string]struct {
		secrets, versions int
		shown             []string
	}{
		"everything is readable":                           {ok, absent, masked},
		"schemas may not be read":                          {ok, forbidden, masked},
		"Secrets may not be read":                          {forbidden, absent, unmasked},
		"nothing may be read":                              {forbidden, forbidden, unmasked},
		"Secrets can't be read":                            {broken, absent, nil},
		"schemas can't be read":                            {ok, broken, nil},
		"Secrets are forbidden, and schemas can't be read": {forbidden, broken, nil},
		"Secrets can't be read, and schemas are forbidden": {broken, forbidden, nil},
	} {
		t.Run(name, func(t *testing.T) {
			client := stubServer(t, tt.secrets, tt.versions)
			mapping, err := client.Mapping(t.Context(), schema.GroupKind{Group: api.Group, Kind: api.KindApplication}, api.GroupVersion().Version)
			require.NoError(t, err)
			lines, err := (&Applications{Client: client, mapping: mapping}).Events(t.Context(), app, mask.Masker{})
			var shown []string
			for _, line := range lines {
				shown = append(shown, line.Message)
			}
			assert.Equal(t, tt.shown, shown)
			assert.Equal(t, tt.shown == nil, err != nil, "%v", err)
		})
	}
}
