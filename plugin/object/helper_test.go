package object

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func decode(t *testing.T, text string) map[string]any {
	t.Helper()
	body, err := DecodeJSON([]byte(text))
	require.NoError(t, err)
	return body
}
