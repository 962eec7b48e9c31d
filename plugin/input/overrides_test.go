package input

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/yamlio"
)

func TestOversizedObjectsAreRefused(t *testing.T) {
	large := filepath.Join(t.TempDir(), "large.yaml")
	require.NoError(t, os.WriteFile(large, nil, 0o600))
	require.NoError(t, os.Truncate(large, yamlio.MaxInputBytes+1))
	for _, path := range []string{large, "-"} {
		loader := &Loader{Host: host.Host{In: rand.Reader, Streams: &host.Streams{}}} // it never ends
		_, err := loader.Load(Source{Files: []string{path}})
		require.ErrorContains(t, err, "the limit is 256 MiB", path)
	}
}

func TestOversizedValuesAreRefusedUnread(t *testing.T) {
	large := filepath.ToSlash(filepath.Join(t.TempDir(), "large"))
	require.NoError(t, os.WriteFile(large, nil, 0o600))
	require.NoError(t, os.Truncate(large, yamlio.MaxDocumentBytes+1))
	for _, flags := range []override.Flags{{Values: []string{large}}, {SetFile: []string{"a=" + large}}, {Values: []string{"-"}}, {SetFile: []string{"a=-"}}} {
		loader := &Loader{Host: host.Host{In: rand.Reader, Streams: &host.Streams{}}} // it never ends
		require.ErrorContains(t, loader.loadOverrides(&Loaded{Source: Source{Overrides: flags}}), "the limit is 16 MiB")
	}
}
