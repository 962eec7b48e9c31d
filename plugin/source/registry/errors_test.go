package registry

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRefusalHasTheReasonOfTheRegistry(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		// path is a part of the refused URLs.
		path   string
		pushes bool
	}{
		"denied":         {status: http.StatusForbidden, path: "/manifests/"},
		"against policy": {status: http.StatusPreconditionFailed, path: "/manifests/"},
		"too many":       {status: http.StatusTooManyRequests, path: "/manifests/"},
		"push of a tag":  {status: http.StatusForbidden, path: "/manifests/", pushes: true},
		"push of a blob": {status: http.StatusForbidden, path: "/blobs/", pushes: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := plainServer(t)
			s.before = func(w http.ResponseWriter, r *http.Request) bool {
				if !strings.Contains(r.URL.Path, c.path) {
					return false
				}
				w.WriteHeader(c.status)
				fmt.Fprintf(w, `{"errors": [{"code": "DENIED", "message": "the login %s has ended\u001b[2J"}]}`, password)
				return true
			}
			client := newClient(t, Options{PlainHTTP: true})
			client.addSecrets(password)
			ref := reference(t, s.host+"/shop/web:1")
			var err error
			if c.pushes {
				_, err = client.Push(t.Context(), ref, sample(t), PushOptions{})
			} else {
				_, err = client.Pull(t.Context(), ref)
			}
			require.ErrorContains(t, err, "has ended")
			assert.NotContains(t, err.Error(), password)
			assert.NotContains(t, err.Error(), "\x1b")
		})
	}
}
