package registry

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNextLoginAfter401(t *testing.T) {
	s, ca := secureServer(t)
	ref := reference(t, s.host+"/app:v1")
	o := Options{
		CAFile: ca, Credentials: Credentials{Host: s.host, Username: user, Password: "expired-first"},
		CredentialFiles: []string{credentialsFile(t, s.host, user, "expired-second"), credentialsFile(t, s.host, user, password)},
	}
	_, err := newClient(t, o).Push(t.Context(), ref, sample(t), PushOptions{})
	require.NoError(t, err)
	checkSample(t, newClient(t, o), ref, mustDigest(t, sample(t)))

	o.CredentialFiles = o.CredentialFiles[:1]
	_, err = newClient(t, o).Tags(t.Context(), ref)
	require.ErrorIs(t, err, ErrDenied)
	assert.NotContains(t, err.Error(), "expired-")
}

func TestNextLoginAfterTheTokenServiceRefuses(t *testing.T) {
	var refused atomic.Int32
	inner := newRegistry()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch _, secret, _ := r.BasicAuth(); {
		case r.URL.Path == "/token" && secret == password:
			fmt.Fprint(w, `{"token": "granted"}`)
		case r.URL.Path == "/token":
			refused.Add(1)
			w.WriteHeader(http.StatusForbidden)
		case r.Header.Get("Authorization") == "Bearer granted":
			inner.ServeHTTP(w, r)
		default:
			w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+r.Host+`/token"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	t.Cleanup(server.Close)
	host := strings.TrimPrefix(server.URL, "http://")
	c := newClient(t, Options{PlainHTTP: true, CredentialFiles: []string{credentialsFile(t, host, user, "expired"), credentialsFile(t, host, user, password)}})
	ref := reference(t, host+"/app:v1")
	_, err := c.Push(t.Context(), ref, sample(t), PushOptions{})
	require.NoError(t, err)
	checkSample(t, c, ref, mustDigest(t, sample(t)))
	assert.EqualValues(t, 1, refused.Load(), "later requests begin with the accepted login")
}

func TestBadDockerLoginDoesNotHideTheNext(t *testing.T) {
	inner := newRegistry()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch _, secret, _ := r.BasicAuth(); secret {
		case password:
			inner.ServeHTTP(w, r)
		case "":
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		default:
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	t.Cleanup(server.Close)
	host := strings.TrimPrefix(server.URL, "http://")
	write := func(text string) string {
		file := filepath.Join(t.TempDir(), "config.json")
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		return file
	}
	for name, docker := range map[string]string{
		"expired":        credentialsFile(t, host, user, "expired"),
		"missing-helper": write(`{"credsStore":"not-installed"}`),
		"invalid-file":   write("{"),
	} {
		c := newClient(t, Options{PlainHTTP: true, CredentialFiles: []string{docker, credentialsFile(t, host, user, password)}})
		_, err := c.Push(t.Context(), reference(t, host+"/app:"+name), sample(t), PushOptions{})
		assert.NoError(t, err, name)
	}
}
