package printers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

func TestBodyFallsBackToJSON(t *testing.T) {
	before, _, err := encodeWith(jsonText, report.Object{Before: map[string]any{"a": "\u0080", "n": int64(1)}})
	require.NoError(t, err)
	require.Equal(t, []string{"{", `  "a": "\u0080",`, `  "n": 1`, "}"}, before.Lines)
}
