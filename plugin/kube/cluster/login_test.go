package cluster

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// credentialPlugin is a real process. It fails until the user logs in.
type credentialPlugin struct {
	t      *testing.T
	dir    string
	clock  *instantClock
	client *Client
}

// newCredentialPlugin starts a server, which calls beforeAnswer for each request.
func newCredentialPlugin(t *testing.T, beforeAnswer ...func()) credentialPlugin {
	t.Helper()
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "Bearer token", r.Header.Get("Authorization"))
		for _, step := range beforeAnswer {
			step()
		}
		answerJSON(w, http.StatusOK, configMap("a", nil))
	}))
	t.Cleanup(server.Close)
	p := credentialPlugin{t: t, dir: t.TempDir(), clock: newHurry()}
	cfg := &rest.Config{Host: server.URL, ExecProvider: &clientcmdapi.ExecConfig{
		APIVersion:      "client.authentication.k8s.io/v1",
		InteractiveMode: clientcmdapi.NeverExecInteractiveMode,
		Command:         "sh",
		Args:            []string{"-c", `cd "$0" && echo >>starts && cat session 2>/dev/null`, p.dir},
	}}
	var err error
	p.client, err = newClient(cfg, Options{Clock: p.clock}, NewWarnings(nil))
	require.NoError(t, err)
	return p
}

func (p credentialPlugin) logIn() { p.logInUntil("2999-01-01T00:00:00Z") }

func (p credentialPlugin) logInUntil(expiry string) {
	session := `{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential",
		"status": {"token": "token", "expirationTimestamp": "` + expiry + `"}}`
	require.NoError(p.t, os.WriteFile(filepath.Join(p.dir, "session"), []byte(session), 0o600))
}

// readCachedDiscovery sends no request.
func (p credentialPlugin) readCachedDiscovery() error {
	return p.client.discover(p.t.Context(), func(context.Context) error { return nil })
}

func (p credentialPlugin) countStarts() int {
	lines, err := os.ReadFile(filepath.Join(p.dir, "starts"))
	require.NoError(p.t, err)
	return len(lines)
}

func (p credentialPlugin) send(v verb) error {
	_, err := p.client.do(p.t.Context(), p.client.newRequest(v, configMaps, "shop", "a", ""), nil)
	return err
}

func (p credentialPlugin) failManyReads() {
	var reads sync.WaitGroup
	for range 30 {
		reads.Go(func() { assert.ErrorContains(p.t, p.send(verbGet), "getting credentials") })
	}
	reads.Wait()
}

func TestReadsShareAFailedLogin(t *testing.T) {
	p := newCredentialPlugin(t)
	p.failManyReads()
	assert.Equal(t, 2, p.countStarts())

	p.clock.pass(loginPause)
	p.failManyReads()
	assert.Equal(t, 3, p.countStarts())

	p.logIn()
	p.clock.pass(loginPause)
	require.NoError(t, p.send(verbGet))
	require.NoError(t, p.send(verbGet))
	assert.Equal(t, 4, p.countStarts())
}

func TestWritesAlwaysTryToLogIn(t *testing.T) {
	p := newCredentialPlugin(t)
	p.failManyReads()
	err := p.send(verbUpdate)
	require.ErrorContains(t, err, "getting credentials")
	var unknown *ErrOutcomeUnknown
	require.NotErrorAs(t, err, &unknown, "nothing was sent")
	assert.Equal(t, 3, p.countStarts())

	p.logIn()
	require.NoError(t, p.send(verbUpdate))
	require.NoError(t, p.send(verbGet), "the write has ended the pause")
	assert.Equal(t, 4, p.countStarts())
}

func TestExpiredCredentialsStartThePluginOnceForEachRequest(t *testing.T) {
	p := newCredentialPlugin(t)
	p.logInUntil("2000-01-01T00:00:00Z")
	for _, v := range []verb{verbGet, verbUpdate, verbGet} {
		require.NoError(t, p.send(v))
		require.NoError(t, p.readCachedDiscovery())
	}
	assert.Equal(t, 3, p.countStarts())
}

func TestReadsShareALoginThatEndsDuringTheRun(t *testing.T) {
	p := newCredentialPlugin(t)
	p.logInUntil("2000-01-01T00:00:00Z")
	require.NoError(t, p.send(verbGet))
	before := p.countStarts()

	require.NoError(t, os.Remove(filepath.Join(p.dir, "session")))
	p.failManyReads()
	require.ErrorContains(t, p.readCachedDiscovery(), "getting credentials")
	assert.Equal(t, before+2, p.countStarts())
}

func TestRequestsWithACredentialPluginRunSideBySide(t *testing.T) {
	meeting := make(chan struct{})
	p := newCredentialPlugin(t, func() {
		select {
		case meeting <- struct{}{}:
		case <-meeting:
		case <-time.After(time.Minute):
			t.Error("one request waits for the answer to the other")
		}
	})
	p.logIn()
	read := func() error { return p.send(verbGet) }
	require.NoError(t, Together(read, read))
	assert.Equal(t, 1, p.countStarts())
}
