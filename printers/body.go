package printers

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Encoded is an object as text, for the comparison.
type Encoded struct {
	Value map[string]any
	Text  string
	Lines []string
}

// EncodeBody encodes a body as text. The text of a nil body is empty.
func EncodeBody(body map[string]any, encode func(map[string]any) (string, error)) (Encoded, error) {
	if body == nil {
		return Encoded{}, nil
	}
	if holdsBytes(body) {
		body, _ = summariseBytes(body).(map[string]any)
	}
	text, err := encode(body)
	if err != nil {
		return Encoded{}, err
	}
	return Encoded{Value: body, Text: text, Lines: strings.Split(strings.TrimSuffix(text, "\n"), "\n")}, nil
}

// YamlText encodes a body as YAML with sorted keys. This is the normal form.
func YamlText(body map[string]any) (string, error) {
	data, err := yamlio.Encode(body)
	return string(data), err
}

// jsonText encodes bodies that can't be written as YAML. A YAML parser can read the
// result too.
func jsonText(body map[string]any) (string, error) {
	var b strings.Builder
	err := EncodeJSON(&b, body, "  ")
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
		return SummariseString(v)
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, inner := range v {
			out[SummariseString(key)] = summariseBytes(inner)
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

// SummariseString replaces invalid UTF-8 with its size and the start of a digest.
func SummariseString(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	return fmt.Sprintf("<%d bytes of binary data, sha256 %.8x>", len(s), sha256.Sum256([]byte(s)))
}

// EncodePair returns both versions of an object as text. If both exist, each text keeps
// an empty last line, as in kapp. A created or deleted object has no such line, so that
// all its lines have the same colour.
func EncodePair(o report.Object) (before, after Encoded, err error) {
	before, after, err = encodeWith(YamlText, o)
	if err != nil {
		// A character that YAML can't represent must not hide a change.
		before, after, err = encodeWith(jsonText, o)
	}
	return before, after, err
}

func encodeWith(encode func(map[string]any) (string, error), o report.Object) (before, after Encoded, err error) {
	before, err = EncodeBody(o.Before, encode)
	if err != nil {
		return before, after, err
	}
	after, err = EncodeBody(o.After, encode)
	return before, after, err
}
