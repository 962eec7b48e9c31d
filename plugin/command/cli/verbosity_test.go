package cli

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest/fake"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestEachLogEntryIsPrintedOnceAndMasked(t *testing.T) {
	for name, log := range map[string]func(...any){"info": klog.Info, "warning": klog.Warning, "error": klog.Error} {
		t.Run(name, func(t *testing.T) {
			stderr := redirectStderr(t)
			out := captureLog(t, "0", func() { log("a library says example-password") })
			assert.Equal(t, 1, strings.Count(out, "a library says <hidden>"), out)
			unmasked, err := os.ReadFile(stderr)
			require.NoError(t, err)
			assert.Empty(t, string(unmasked))
		})
	}
}

func TestACancelledResponseIsLoggedOnlyWithVerbosity(t *testing.T) {
	for level, entries := range map[string]int{"0": 0, "1": 1} {
		t.Run(level, func(t *testing.T) {
			body := io.NopCloser(iotest.ErrReader(context.Canceled))
			client := &fake.RESTClient{Resp: &http.Response{StatusCode: http.StatusOK, Body: body}}
			out := captureLog(t, level, func() {
				assert.ErrorIs(t, client.Get().Do(t.Context()).Error(), context.Canceled)
			})
			assert.Equal(t, entries, strings.Count(out, context.Canceled.Error()), out)
		})
	}
}

// captureLog calls run in a command that has the secret example-password, and returns the log.
func captureLog(t *testing.T, level string, run func()) string {
	t.Helper()
	t.Cleanup(klog.CaptureState().Restore)
	var out bytes.Buffer
	env := &Env{IOStreams: genericiooptions.IOStreams{ErrOut: &out}}
	env.secrets.Store(mask.NewSecrets("example-password"))
	root := &cobra.Command{Run: func(*cobra.Command, []string) { run() }}
	env.AddFlags(root)
	code, message := env.Execute(root, []string{"-v", level})
	require.Zero(t, code, message)
	return out.String()
}

// redirectStderr sends the stderr of the process to a file, and returns its path.
func redirectStderr(t *testing.T) string {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	require.NoError(t, err)
	original := os.Stderr
	os.Stderr = file
	t.Cleanup(func() {
		os.Stderr = original
		assert.NoError(t, file.Close())
	})
	return file.Name()
}
