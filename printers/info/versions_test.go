package info

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestVersionsPrint(t *testing.T) {
	v := NewVersions(ClientVersion{Version: "v0.1.0", Go: "go1.26.8", Platform: "linux/amd64"})
	print := func() string {
		var out bytes.Buffer
		require.NoError(t, v.Print(printertest.Options(&out)))
		return out.String()
	}
	assert.Equal(t, "kubectl-tazuna v0.1.0 (go1.26.8, linux/amd64)\n", print())

	v.Client.Kubernetes = "v1.37.2"
	v.Server = &ServerVersion{Version: "v1.36.1\x1b[31m"}
	assert.Equal(t, "kubectl-tazuna v0.1.0 (go1.26.8, linux/amd64, for Kubernetes v1.37.2)\nserver v1.36.1\\x1b[31m\n", print(), "the version of the server is escaped")

	v.Server = &ServerVersion{Version: "v1.36.1", Platform: "linux/arm64"}
	assert.Contains(t, print(), "\nserver v1.36.1 (linux/arm64)\n")
	v.Controller = &ControllerVersion{Namespace: "tazuna-system", Holder: "pod-1", Renewed: "2026-03-02T12:00:00Z"}
	assert.Contains(t, print(), "\npackages controller version unknown (namespace tazuna-system, pod-1, last seen 2026-03-02T12:00:00Z)\n")
	assert.Equal(t, "v1.36.1", verPrinted(t, "jsonpath={.server.version}", v))
	assert.Error(t, formats.Write(&bytes.Buffer{}, "name", v))
}

func verPrinted(t *testing.T, format string, result any) string {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, formats.Write(&out, format, result))
	return out.String()
}
