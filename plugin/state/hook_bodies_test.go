package state

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestStoredHooksHaveNoSecretValues(t *testing.T) {
	body := map[string]any{
		"apiVersion": "batch/v1",
		"kind":       "Job",
		"spec":       map[string]any{"backoffLimit": int64(1), "login": "me:c0rrect-horse"},
	}
	hasher := mask.Hasher{Secrets: mask.NewSecrets("c0rrect-horse")}
	_, err := PackHook(body, "job.yaml", hasher)
	require.ErrorIs(t, err, mask.ErrNoHashKey)

	hasher.Key = []byte("key")
	packed, err := PackHook(body, "job.yaml", hasher)
	require.NoError(t, err)
	hooks := Rendering{HookBodies: [][]byte{[]byte("damaged"), packed}}.UnpackHooks()
	require.Len(t, hooks, 1)
	assert.True(t, mask.IsKeyed(object.Field(hooks[0].Body, "spec", "login")))
	assert.Equal(t, int64(1), object.Field(hooks[0].Body, "spec", "backoffLimit"))
	assert.Equal(t, []object.Path{{"spec", "login"}}, hooks[0].Hidden)
}
