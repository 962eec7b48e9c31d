package object

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// randomValue returns a random JSON value of any type.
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
		words := []string{"", "text", "1", "1.0", "true", "null", "a\nb", "é"}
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
		words := []string{"", "text", "1", "1.0", "true", "null", "a\nb", "é"}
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
		before := Copy(body)
		property(t, body)
		require.Equal(t, before, body, "seed %d: the argument was changed", seed)
	}
}

func TestPropertyEqual(t *testing.T) {
	forRandomBodies(t, func(t *testing.T, body map[string]any) {
		other := Copy(body)
		require.True(t, Equal(body, other))
		other["extra"] = nil
		require.False(t, Equal(body, other))
		require.False(t, Equal(other, body))
	})
}

func TestPropertyJSONReadsBack(t *testing.T) {
	forRandomBodies(t, func(t *testing.T, body map[string]any) {
		written, err := EncodeJSON(body)
		require.NoError(t, err)
		again, err := DecodeJSON(written)
		require.NoError(t, err)
		require.Equal(t, body, again)
	})
}

// TestPropertyIdempotence checks that applying a function twice has the same result as
// applying it once.
func TestPropertyIdempotence(t *testing.T) {
	for name, tidy := range map[string]func(map[string]any) map[string]any{
		"Normalise":         Normalise,
		"FoldStringData":    FoldStringData,
		"StripServerFields": StripServerFields,
		"DropNulls":         func(body map[string]any) map[string]any { return DropNulls(body, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			forRandomBodies(t, func(t *testing.T, body map[string]any) {
				once := tidy(body)
				require.True(t, Equal(once, tidy(once)))
			})
		})
	}
}
