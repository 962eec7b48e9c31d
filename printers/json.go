package printers

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// encodeJSON writes a value as JSON with sorted keys and exact numbers. It indents the
// output unless indent is empty. Unlike encoding/json, it doesn't escape <, > and &,
// but it escapes all characters that could control a terminal or hide text.
func encodeJSON(w io.Writer, value any, indent string) error {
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
