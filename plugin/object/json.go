package object

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"
)

// DecodeJSON parses one JSON object and keeps exact numbers (see [Object.Body]). Only
// white space may follow the object.
func DecodeJSON(data []byte) (map[string]any, error) {
	value, err := DecodeValue(data)
	if err != nil {
		return nil, err
	}
	body, ok := value.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("decode JSON: wanted an object, found %s", TypeName(value))
	}
	return body, nil
}

// DecodeValue is DecodeJSON for a value of any type.
func DecodeValue(data []byte) (any, error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, fmt.Errorf("decode JSON: %w", err)
	}
	_, err := decoder.Token()
	if !errors.Is(err, io.EOF) {
		return nil, errors.New("decode JSON: found more than one value")
	}
	return convertIntegers(value), nil
}

// convertIntegers replaces each json.Number with an int64 if it fits. It changes the
// value in place, because the caller has just decoded it.
func convertIntegers(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key, item := range v {
			v[key] = convertIntegers(item)
		}
	case []any:
		for i, item := range v {
			v[i] = convertIntegers(item)
		}
	case json.Number:
		return ExactNumber(v)
	}
	return value
}

// EncodeJSON returns compact JSON with sorted keys and exact numbers. It doesn't escape
// <, > and &.
func EncodeJSON(body any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(body); err != nil {
		return nil, fmt.Errorf("encode JSON: %w", err)
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}

// TypeName describes the type of a JSON value for messages.
func TypeName(value any) string {
	switch value.(type) {
	case nil:
		return "nothing"
	case map[string]any:
		return "a mapping"
	case []any:
		return "a list"
	case string:
		return "text"
	case bool:
		return "a boolean"
	default:
		return "a number"
	}
}

// IsVisible reports whether a character is visible and doesn't affect other characters.
// The ideographic space is common in Japanese text, but unicode.IsPrint only accepts
// the ASCII space.
func IsVisible(r rune) bool {
	return unicode.IsPrint(r) || r == '\u3000'
}

// EscapeJSON replaces invisible characters with \u escapes. In JSON, they only occur
// inside strings, so the value stays the same.
func EscapeJSON(data []byte) []byte {
	var out []byte
	start := 0
	for i := 0; i < len(data); {
		if (data[i] >= ' ' && data[i] <= '~') || data[i] == '\n' {
			i++
			continue
		}
		r, size := utf8.DecodeRune(data[i:])
		if !IsVisible(r) {
			out = append(out, data[start:i]...)
			out = appendJSONRune(out, r)
			start = i + size
		}
		i += size
	}
	if start == 0 {
		return data
	}
	return append(out, data[start:]...)
}

func appendJSONRune(out []byte, r rune) []byte {
	if r > 0xffff {
		r -= 0x10000
		return fmt.Appendf(out, `\u%04x\u%04x`, 0xd800+r>>10, 0xdc00+r&0x3ff)
	}
	return fmt.Appendf(out, `\u%04x`, r)
}
