package printers

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// encoded is an object as text, for the comparison.
type encoded struct {
	value map[string]any
	text  string
	lines []string
}

// encodeBody encodes a body as text. The text of a nil body is empty.
func encodeBody(body map[string]any, encode func(map[string]any) (string, error)) (encoded, error) {
	if body == nil {
		return encoded{}, nil
	}
	if holdsBytes(body) {
		body, _ = summariseBytes(body).(map[string]any)
	}
	text, err := encode(body)
	if err != nil {
		return encoded{}, err
	}
	return encoded{value: body, text: text, lines: strings.Split(strings.TrimSuffix(text, "\n"), "\n")}, nil
}

// yamlText encodes a body as YAML with sorted keys. This is the normal form.
func yamlText(body map[string]any) (string, error) {
	data, err := yamlio.Encode(body)
	return string(data), err
}

// jsonText encodes bodies that can't be written as YAML. A YAML parser can read the
// result too.
func jsonText(body map[string]any) (string, error) {
	var b strings.Builder
	err := encodeJSON(&b, body, "  ")
	return b.String(), err
}

// holdsBytes reports whether a value contains invalid UTF-8, which YAML can't
// represent. This is rare, so summariseBytes only copies the body if necessary.
func holdsBytes(value any) bool {
	switch v := value.(type) {
	case string:
		return !utf8.ValidString(v)
	case map[string]any:
		for key, inner := range v {
			if !utf8.ValidString(key) || holdsBytes(inner) {
				return true
			}
		}
	case []any:
		for _, inner := range v {
			if holdsBytes(inner) {
				return true
			}
		}
	}
	return false
}

// summariseBytes replaces invalid UTF-8 with its size and the start of a digest, so
// that different values still look different.
func summariseBytes(value any) any {
	switch v := value.(type) {
	case string:
		return summariseString(v)
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, inner := range v {
			out[summariseString(key)] = summariseBytes(inner)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, inner := range v {
			out[i] = summariseBytes(inner)
		}
		return out
	}
	return value
}

func summariseString(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	return fmt.Sprintf("<%d bytes of binary data, sha256 %.8x>", len(s), sha256.Sum256([]byte(s)))
}
