package registry

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// helperFile adds a credential helper to the PATH. It returns a credential file that
// uses the helper for every host.
func helperFile(t *testing.T, script string) string {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("the helper is a shell script")
	}
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "docker-credential-test"), []byte("#!/bin/sh\n"+script), 0o700))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	file := filepath.Join(dir, "config.json")
	require.NoError(t, os.WriteFile(file, []byte(`{"credsStore":"test"}`), 0o600))
	return file
}

func TestCredentialHelpers(t *testing.T) {
	s, ca := secureServer(t)
	ref := reference(t, s.host+"/app:v1")
	file := helperFile(t, `read host
echo "{\"ServerURL\":\"$host\",\"Username\":\"`+user+`\",\"Secret\":\"`+password+`\"}"`)
	c := newClient(t, Options{CAFile: ca, CredentialFiles: []string{file}})
	_, err := c.Push(t.Context(), ref, sample(t), PushOptions{})
	require.NoError(t, err)
	checkSample(t, c, ref, mustDigest(t, sample(t)))
}

func TestABrokenHelperIsAnError(t *testing.T) {
	s, ca := secureServer(t)
	file := helperFile(t, "echo no keyring; exit 1")
	_, err := newClient(t, Options{CAFile: ca, CredentialFiles: []string{file}}).Pull(t.Context(), reference(t, s.host+"/app:v1"))
	require.Error(t, err)
	assert.ErrorContains(t, err, "credentials for "+s.host+" from "+file)
	assert.ErrorContains(t, err, "no keyring")
}

// TestTheFirstFileWins checks that the first file with credentials for the host is
// used.
func TestTheFirstFileWins(t *testing.T) {
	s, ca := secureServer(t)
	files := []string{
		credentialsFile(t, "other.example", "other-user", "else-entirely"),
		credentialsFile(t, s.host, user, password),
		credentialsFile(t, s.host, "late", "too-late-for-it"),
	}
	c := newClient(t, Options{CAFile: ca, CredentialFiles: files})
	_, err := c.Push(t.Context(), reference(t, s.host+"/app:v1"), sample(t), PushOptions{})
	require.NoError(t, err)
}

// TestLatest checks that a reference without tag and digest means the tag latest, also
// offline.
func TestLatest(t *testing.T) {
	c := newCached(t)
	digest := mustDigest(t, sample(t))
	_, err := c.client(t, nil).Push(t.Context(), c.ref.WithTag("latest"), sample(t), PushOptions{})
	require.NoError(t, err)
	bare := c.ref.WithTag("")
	require.True(t, bare.IsRepository())
	checkSample(t, c.client(t, nil), bare, digest)
	checkSample(t, c.client(t, offline), bare, digest)
	checkSample(t, c.client(t, offline), c.ref.WithTag("latest"), digest)
}

// TestRetriesEndWithTheirContext checks that a pause ends when the context ends.
func TestRetriesEndWithTheirContext(t *testing.T) {
	c := newClient(t, Options{Retry: Retry{Attempts: 5, MinWait: time.Hour, MaxWait: time.Hour}})
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		begun := time.Now()
		tries := 0
		err := c.retryTransfer(ctx, func(context.Context) error {
			tries++
			time.AfterFunc(time.Minute, cancel)
			return errStalled
		})
		require.ErrorIs(t, err, errStalled)
		require.ErrorIs(t, err, context.Canceled)
		assert.Equal(t, 1, tries)
		assert.Equal(t, time.Minute, time.Since(begun))
	})
	disk := &os.PathError{Op: "write", Path: "x", Err: os.ErrPermission}
	tries := 0
	err := c.retryTransfer(t.Context(), func(context.Context) error { tries++; return disk })
	require.ErrorIs(t, err, os.ErrPermission)
	assert.Equal(t, 1, tries, "a full disk isn't retried")
}

// TestGivenConfiguration checks that a docker configuration from a cluster needs no
// file and executes no helper.
func TestGivenConfiguration(t *testing.T) {
	s, ca := secureServer(t)
	pem, err := os.ReadFile(ca)
	require.NoError(t, err)
	config, err := os.ReadFile(credentialsFile(t, s.host, user, password))
	require.NoError(t, err)
	ref := reference(t, s.host+"/given:v1")
	_, err = newClient(t, Options{CA: pem, DockerConfig: config}).Push(t.Context(), ref, sample(t), PushOptions{})
	require.NoError(t, err)
	ran := filepath.Join(t.TempDir(), "ran")
	helperFile(t, "touch "+ran+"; exit 1")
	_, err = newClient(t, Options{CA: pem, DockerConfig: []byte(`{"credsStore":"test"}`)}).Pull(t.Context(), ref)
	require.Error(t, err)
	assert.NoFileExists(t, ran)
	_, err = newClient(t, Options{CA: pem, DockerConfig: []byte(password)}).Pull(t.Context(), ref)
	require.ErrorContains(t, err, "the given docker configuration")
	assert.NotContains(t, err.Error(), password)
	_, err = New(Options{CA: []byte("none")})
	assert.ErrorContains(t, err, "wanted certificates in PEM, found none")
}
