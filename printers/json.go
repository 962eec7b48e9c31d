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
	var buffer bytes.Buffer
	encoder := json.NewEncoder(&buffer)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", indent)
	if err := encoder.Encode(value); err != nil {
		return fmt.Errorf("encode JSON: %w", err)
	}
	_, err := w.Write(object.EscapeJSON(buffer.Bytes()))
	return err
}
