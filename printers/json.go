package printers

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// EncodeJSON writes a value as JSON with sorted keys and exact numbers. It indents the
// output unless indent is empty. Unlike encoding/json, it doesn't escape <, > and &,
// but it escapes all characters that could control a terminal or hide text.
func EncodeJSON(w io.Writer, value any, indent string) error {
	data, err := object.EncodeJSON(value)
	if err != nil {
		return err
	}
	if indent != "" {
		var indented bytes.Buffer
		if err := json.Indent(&indented, data, "", indent); err != nil {
			return fmt.Errorf("indent JSON: %w", err)
		}
		data = indented.Bytes()
	}
	_, err = w.Write(append(object.EscapeJSON(data), '\n'))
	return err
}

// OrEmpty returns a copy of a list. The copy of nil is an empty list, so that JSON
// doesn't contain null.
func OrEmpty[T any](list []T) []T { return append([]T{}, list...) }

// OneLine formats a field's value as compact JSON on one line and shortens a long
// value.
func OneLine(has bool, value any) string {
	if !has {
		return NotSet
	}
	text := CompactJSON(value)
	const limit = 100
	if utf8.RuneCountInString(text) <= limit {
		return Clean(text)
	}
	return Clean(text[:SkipForward(text, 0, limit)]) + fmt.Sprintf("… (%d characters)", utf8.RuneCountInString(text))
}

// CompactJSON returns a value as JSON on one line.
func CompactJSON(value any) string {
	var b strings.Builder
	if err := EncodeJSON(&b, value, ""); err != nil {
		return fmt.Sprintf("<%v>", err)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// NotSet stands for a missing value.
const NotSet = "<none>"
