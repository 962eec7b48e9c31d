package record

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
)

func structured(t *testing.T, format string, result any) string {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, formats.Write(&out, format, result))
	return out.String()
}
