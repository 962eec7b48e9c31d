package mask

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestPropertyFoldingKeepsTheHashOfEachValue(t *testing.T) {
	h := Hasher{Key: make([]byte, 32)}
	text := map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{"p": "secret"}}
	built, err := h.Keyed(text)
	require.NoError(t, err)
	folded, err := h.Keyed(object.FoldStringData(text))
	require.NoError(t, err)
	assert.Equal(t, object.Field(built, "stringData", "p"), object.Field(folded, "data", "p"))
}

// TestPropertyMaskKeepsKeys checks that masking is stable, keeps all keys of a masked
// mapping, and uses equal marks for two equal versions.
func TestPropertyMaskKeepsKeys(t *testing.T) {
	m := Masker{}
	forRandomBodies(t, func(t *testing.T, body map[string]any) {
		b, a := m.Pair(body, object.Copy(body))
		require.Equal(t, b, a, "equal objects have equal masked forms")
		again, _ := m.Pair(body, body)
		require.Equal(t, b, again)
		data, ok := body["data"].(map[string]any)
		if !ok {
			return
		}
		masked, ok := b["data"].(map[string]any)
		require.True(t, ok)
		require.Equal(t, sortedKeys(data), sortedKeys(masked))
	})
}

func TestPropertyHashesAreStable(t *testing.T) {
	h := Hasher{Key: make([]byte, 32)}
	forRandomBodies(t, func(t *testing.T, body map[string]any) {
		sum, err := h.Content(body)
		require.NoError(t, err)
		again, err := h.Content(object.Copy(body))
		require.NoError(t, err)
		require.Equal(t, sum, again)
		require.Regexp(t, `^[0-9a-f]{64}$`, sum)

		withServerFields := object.Copy(body)
		withServerFields["metadata"].(map[string]any)["resourceVersion"] = "7"
		withServerFields["status"] = map[string]any{"ready": true}
		again, err = h.Content(withServerFields)
		require.NoError(t, err)
		require.Equal(t, sum, again, "server fields don't affect the hash")
	})
}

func randomValue(r *rand.Rand, depth int) any {
	kinds := 9
	if depth <= 0 {
		kinds = 7
	}
	switch r.IntN(kinds) {
	case 0:
		return nil
	case 1:
		return r.IntN(2) == 0
	case 2:
		return int64(r.Uint64())
	case 3, 4:
		words := []string{"", "a", "kind", "Secret", "data", "items", "name", "cGFzc3dvcmQ=", "1.0", "{", "a: b"}
		return words[r.IntN(len(words))]
	case 5:
		return "line one\n  line two\n"[:r.IntN(21)]
	case 6:
		return int64(r.IntN(10))
	case 7:
		list := []any{}
		for range r.IntN(4) {
			list = append(list, randomValue(r, depth-1))
		}
		return list
	default:
		m := map[string]any{}
		words := []string{"", "a", "kind", "Secret", "data", "items", "name", "cGFzc3dvcmQ=", "1.0", "{", "a: b"}
		for range r.IntN(5) {
			m[words[r.IntN(len(words))]] = randomValue(r, depth-1)
		}
		return m
	}
}

func randomBody(seed uint64) map[string]any {
	r := rand.New(rand.NewPCG(seed, 2))
	kinds := []string{"Secret", "ConfigMap", "Deployment", "List"}
	body := map[string]any{"apiVersion": "v1", "kind": kinds[r.IntN(len(kinds))], "metadata": map[string]any{"name": "x"}}
	for _, key := range []string{"data", "stringData", "binaryData", "spec", "status"} {
		if r.IntN(2) == 0 {
			body[key] = randomValue(r, 4)
		}
	}
	return body
}

// forRandomBodies checks a property for 300 random bodies. It also checks that the
// functions don't change their arguments.
func forRandomBodies(t *testing.T, property func(t *testing.T, body map[string]any)) {
	t.Helper()
	for seed := range uint64(300) {
		body := randomBody(seed)
		before := object.Copy(body)
		property(t, body)
		require.Equal(t, before, body, "seed %d: the argument was changed", seed)
	}
}
