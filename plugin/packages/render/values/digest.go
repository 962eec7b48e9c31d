package values

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Digest returns a digest of values: "sha256:…". Equal values have the same digest. It doesn't
// protect secrets, because anyone can compare the digest of a guess.
func Digest(values map[string]any) (string, error) {
	data, err := object.EncodeJSON(canonical(values))
	if err != nil {
		return "", fmt.Errorf("digest of values: %w", err)
	}
	sum := sha256.Sum256(data)
	return "sha256:" + hex.EncodeToString(sum[:]), nil
}

// canonical converts every number to one format.
func canonical(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			out[key] = canonical(item)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = canonical(v[i])
		}
		return out
	case json.Number:
		return canonicalNumber(string(v))
	case float64:
		return canonicalNumber(new(big.Float).SetFloat64(v).Text('g', -1))
	case int:
		return int64(v)
	}
	return value
}

// maxExponent limits the numbers that are written out, so that 1e999999999 isn't.
const maxExponent = 400

func canonicalNumber(text string) any {
	f, _, err := big.ParseFloat(text, 10, 1024, big.ToNearestEven)
	if err != nil {
		return json.Number(text)
	}
	exponent := f.MantExp(nil)
	if exponent > maxExponent*4 || exponent < -maxExponent*4 {
		return json.Number(text)
	}
	i, accuracy := f.Int64()
	if accuracy == big.Exact {
		return i
	}
	return json.Number(f.Text('g', -1))
}
