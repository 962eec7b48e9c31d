package mask

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func decode(t testing.TB, text string) map[string]any {
	t.Helper()
	body, err := object.DecodeJSON([]byte(text))
	require.NoError(t, err)
	return body
}

// loadCase returns the objects of a file in testdata.
func loadCase(t *testing.T, name string) object.Set {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	set, err := yamlio.Load(bytes.NewReader(data), name)
	require.NoError(t, err)
	return set
}
