package object

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
)

// Hash returns the SHA-256 of an object's JSON in lower-case hex, without status and the
// server's metadata. It is the hash as the original tool computes it, with nulls and unchanged
// values. An attacker could guess the values of a Secret from this hash, so it is only
// used for comparisons and never stored.
func Hash(body map[string]any) (string, error) {
	content := StripServerFields(body)
	if content == nil {
		content = map[string]any{}
	}
	delete(content, "status")
	settled, err := apimachineryNumbers(content)
	if err != nil {
		return "", fmt.Errorf("content hash of %s: %w", RefOf(body), err)
	}
	data, err := json.Marshal(settled)
	if err != nil {
		return "", fmt.Errorf("content hash of %s: %w", RefOf(body), err)
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:]), nil
}

// apimachineryNumbers copies a value and converts its numbers as apimachinery's decoder
// does: to int64 if possible, otherwise to float64. The hash covers the output of Go's
// encoding/json for these types.
func apimachineryNumbers(value any) (any, error) {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			settled, err := apimachineryNumbers(item)
			if err != nil {
				return nil, err
			}
			out[key] = settled
		}
		return out, nil
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			settled, err := apimachineryNumbers(item)
			if err != nil {
				return nil, err
			}
			out[i] = settled
		}
		return out, nil
	case json.Number:
		return apimachineryNumber(v)
	default:
		return value, nil
	}
}

func apimachineryNumber(n json.Number) (any, error) {
	if i, err := strconv.ParseInt(n.String(), 10, 64); err == nil {
		return i, nil
	}
	f, err := strconv.ParseFloat(n.String(), 64)
	if err != nil {
		return nil, errors.New("a number is out of the range of a float64")
	}
	return f, nil
}
