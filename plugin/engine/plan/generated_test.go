package plan

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestTakeBackRestoresOnlyGeneratedValues(t *testing.T) {
	live := fixture.Body(t, "{apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk, user: b2xk, same: b2xk}}")
	desired := fixture.Body(t, "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: new, user: new, same: old, added: new}}")
	body, keys, err := TakeBack(desired, live, func(replaced []string) ([]string, error) {
		assert.Equal(t, []string{"password", "user"}, replaced)
		return slices.Clip(replaced[:1]), nil
	})
	require.NoError(t, err)
	assert.Equal(t, []string{"password"}, keys)
	assert.Equal(t, map[string]any{"password": "b2xk", "user": "bmV3", "same": "b2xk", "added": "bmV3"}, body["data"])
}
