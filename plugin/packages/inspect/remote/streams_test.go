package remote

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/exec"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestEnded(t *testing.T) {
	pods := schema.GroupResource{Resource: "pods"}
	code := func(n int) error { return exec.CodeExitError{Err: errors.New("command terminated"), Code: n} }
	for name, c := range map[string]struct {
		err  error
		code int
		want string
	}{
		"done":                          {},
		"failed":                        {err: code(1), code: 1},
		"missing program":               {err: code(127), want: "Pod tazuna-system/c-1 has no program ask in its container controller"},
		"program that can't be started": {err: code(126), want: "has no program ask"},
		"missing program, reported by the container runtime": {
			err:  errors.New(`OCI runtime exec failed: exec: "ask": executable file not found in $PATH: unknown`),
			want: "has no program ask",
		},
		"forbidden": {
			err:  apierrors.NewForbidden(pods, "c-1", errors.New("no")),
			want: "can't run commands in Pod tazuna-system/c-1: you need permission to create and get pods/exec in namespace tazuna-system: ",
		},
		"deleted Pod": {err: apierrors.NewNotFound(pods, "c-1"), want: "Pod tazuna-system/c-1 no longer exists"},
		"lost":        {err: errors.New("connection reset by peer"), want: "the command did not complete: connection reset by peer"},
	} {
		t.Run(name, func(t *testing.T) {
			o := Output{}
			err := o.readExit(pod, "ask", c.err)
			assert.Equal(t, c.code, o.Code)
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestBoundedOutput(t *testing.T) {
	full := 0
	b := &bounded{maxBytes: 5, full: func() { full++ }}
	for _, text := range []string{"abc", "de", "f", "g"} {
		n, err := b.Write([]byte(text))
		require.NoError(t, err)
		assert.Equal(t, len(text), n, "all data is accepted, so the sender isn't blocked")
	}
	assert.Equal(t, "abcde", string(b.taken()))
	assert.Equal(t, 2, full)
}

// One server doesn't answer, and one rejects the request.
func TestStreamsReportTimeoutAndForbidden(t *testing.T) {
	silent := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-silent:
		case <-r.Context().Done():
		}
	}))
	defer server.Close()
	defer close(silent)
	s := Streams{Config: &rest.Config{Host: server.URL}, Limit: 50 * time.Millisecond}
	_, err := s.Run(t.Context(), pod, []string{"ask"}, nil)
	require.EqualError(t, err, "Pod tazuna-system/c-1: no complete response within 50ms")

	refusing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusForbidden)
		_, err := w.Write([]byte(`{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Forbidden","message":"pods \"c-1\" is forbidden","code":403}`))
		assert.NoError(t, err)
	}))
	defer refusing.Close()
	_, err = Streams{Config: &rest.Config{Host: refusing.URL}}.Run(t.Context(), pod, []string{"ask"}, nil)
	require.ErrorContains(t, err, "you need permission to create and get pods/exec in namespace tazuna-system")

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = Streams{Config: s.Config}.Run(ctx, pod, []string{"ask"}, nil)
	require.ErrorIs(t, err, context.Canceled)
}

func TestFailureMessageIsOneMaskedLine(t *testing.T) {
	o := Output{Code: 1, Stderr: []byte("Error: it failed\n\n  password hunter2-hunter2 refused\nRun 'x --help' for usage.\n")}
	secret := map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{"p": "hunter2-hunter2"}}
	assert.Equal(t, "Error: it failed password <hidden> refused", o.errorLine(mask.New(nil), secret))
	o.Stderr = []byte(strings.Repeat("ä", maxMessageBytes))
	assert.LessOrEqual(t, len(o.errorLine(mask.New(nil))), maxMessageBytes+len(" …"))
	assert.Equal(t, "exit code 7", Output{Code: 7}.errorLine(mask.New(nil)))
}
