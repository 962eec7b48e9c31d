package cluster

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// encodeYAML marshals a body for a server-side apply. The server parses the JSON of an
// apply as YAML, and YAML forbids some characters that JSON allows.
func encodeYAML(body map[string]any) ([]byte, error) {
	data, err := object.EncodeJSON(body)
	if err != nil {
		return nil, err
	}
	if !bytes.ContainsFunc(data, needsEscape) {
		return data, nil
	}
	out := make([]byte, 0, len(data)+64)
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		if needsEscape(r) {
			out = fmt.Appendf(out, `\u%04x`, r)
		} else {
			out = append(out, data[:size]...)
		}
		data = data[size:]
	}
	return out, nil
}

// needsEscape reports whether YAML requires an escape for a character that JSON allows
// unescaped: delete, the C1 controls, the byte order mark and two noncharacters. In
// JSON they only occur in strings.
func needsEscape(r rune) bool {
	return r == 0x7f || (0x80 <= r && r <= 0x9f) || r == 0xfeff || r == 0xfffe || r == 0xffff
}
