package debug

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheErrorOfASocketHasNoSettings(t *testing.T) {
	path := filepath.Join(makeSocketDir(t), "s")
	require.NoError(t, os.WriteFile(path, nil, 0o600))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Client{Transport: Socket{Path: path}}.Diff(ctx, "demo.shop", Wanted{Settings: map[string]any{"password": "horse"}}, false)
	require.ErrorIs(t, err, context.Canceled)
	assert.NotContains(t, err.Error(), "horse")
}
