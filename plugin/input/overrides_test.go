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

func TestOversizedValuesAreRefusedUnread(t *testing.T) {
	large := filepath.ToSlash(filepath.Join(t.TempDir(), "large"))
	require.NoError(t, os.WriteFile(large, nil, 0o600))
	require.NoError(t, os.Truncate(large, yamlio.MaxDocumentBytes+1))
	for _, flags := range []override.Flags{{Values: []string{large}}, {SetFile: []string{"a=" + large}}, {Values: []string{"-"}}, {SetFile: []string{"a=-"}}} {
		loader := &Loader{Host: host.Host{In: rand.Reader, Streams: &host.Streams{}}} // it never ends
		require.ErrorContains(t, loader.loadOverrides(&Loaded{Source: Source{Overrides: flags}}), "the limit is 16 MiB")
	}
}
