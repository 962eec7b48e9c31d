package cluster

import (
	"errors"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

func proxyPage(code int, contentType, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.WriteHeader(code)
		_, _ = w.Write([]byte(body))
	}
}

func TestAnAnswerOfAProxyIsNoMissingKind(t *testing.T) {
	const login = "<html><head><style>p {}</style><title>Sign in\n to SSO</title></head><body>Password</body></html>"
	tests := map[string]struct {
		proxy http.HandlerFunc
		want  string
	}{
		"login page":       {proxyPage(200, "text/html; charset=utf-8", login), `200 OK ("Sign in to SSO"). It may need a login`},
		"error page":       {proxyPage(404, "text/html", "<h1>Not here</h1>"), `404 Not Found ("Not here"). Check the server address`},
		"plain text":       {proxyPage(404, "text/plain", "default backend - 404"), `404 Not Found ("default backend - 404")`},
		"JSON":             {answer(404, `{"message":"no route"}`), "404 Not Found"},
		"a proxy in Go":    {http.NotFound, "404 Not Found"},
		"firewall":         {proxyPage(403, "text/html", "<script>x()</script><p>Blocked</p>"), `403 Forbidden ("Blocked")`},
		"a lasting outage": {proxyPage(502, "text/html", ""), "502 Bad Gateway (gave up after"},
		"redirect": {
			http.RedirectHandler("http://127.0.0.1:1/login?token=t0ken", http.StatusFound).ServeHTTP,
			"302 Found (a redirect to 127.0.0.1:1). It may need a login",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := connectTo(t, test.proxy, withClock(newHurry()))
			_, read := c.Get(t.Context(), configMaps, "default", "a")
			_, discover := connectTo(t, test.proxy, withClock(newHurry())).Mapping(t.Context(), groupKind("apps", "Deployment"), "v1")
			for _, err := range []error{read, discover} {
				require.ErrorContains(t, err, "a proxy in front of the API server answered "+test.want)
				assert.False(t, isMiss(err) || apierrors.IsNotFound(err), "%v", err)
				assert.NotContains(t, err.Error(), "t0ken")
			}
		})
	}
}

func TestAPageOfAProxyAboutAWriteIsNotQuoted(t *testing.T) {
	c := connectTo(t, proxyPage(413, "text/html", "<title>too long: hunter2</title>"))
	_, err := c.Apply(t.Context(), configMaps, configMap("a", map[string]any{"password": "hunter2"}), ApplyOptions{})
	require.ErrorContains(t, err, "answered 413 Request Entity Too Large. Raise the proxy's limit")
	assert.True(t, apierrors.IsRequestEntityTooLargeError(err))
	_, unknown := errors.AsType[*ErrOutcomeUnknown](err)
	assert.False(t, unknown, "the server never saw the write")
}

func TestAProxyMayHideTheSchemas(t *testing.T) {
	s, err := connectTo(t, proxyPage(404, "text/html", "")).Schema(t.Context(), deploymentKind)
	require.NoError(t, err)
	assert.False(t, s.IsKnown())
}
