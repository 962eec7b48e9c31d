package output

import (
	"bytes"
	"encoding/json"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Validation is the answer of a hook to settings.
type Validation struct {
	Valid bool
	// Message explains why the settings are invalid.
	Message string
	// Warnings are remarks on valid settings.
	Warnings []string
}

// maxValidationTries limits how many lines are tried as a verdict.
const maxValidationTries = 100

// ParseValidation finds a verdict in the standard error of "hook check". The verdict is the last
// JSON object with the field "valid" that begins a line. The text may have other lines. The
// second result is false if there is no verdict.
func ParseValidation(stderr []byte) (Validation, bool) {
	for at, try := len(stderr), 0; at > 0 && try < maxValidationTries; {
		at = bytes.LastIndexByte(stderr[:at], '{')
		if at < 0 {
			break
		}
		if at > 0 && stderr[at-1] != '\n' {
			continue
		}
		try++
		if v, ok := parseValidationAt(stderr[at:]); ok {
			return v, true
		}
	}
	return Validation{}, false
}

func parseValidationAt(text []byte) (Validation, bool) {
	var raw json.RawMessage
	if err := json.NewDecoder(bytes.NewReader(text)).Decode(&raw); err != nil {
		return Validation{}, false
	}
	r := yamlio.Reader{Dialect: yamlio.JSON}
	value := r.Document(raw)
	if r.Lookup(value, "valid") == nil {
		return Validation{}, false
	}
	var v Validation
	r.Mapping(value, "", []yamlio.Field{
		{Key: "valid", Null: true, Read: func(value *yamlio.Node, at string) { v.Valid = r.Bool(value, at) }},
		{Key: "message", Read: func(value *yamlio.Node, at string) { v.Message = r.Text(value, at) }},
		{Key: "warnings", Read: func(value *yamlio.Node, at string) {
			r.List(value, at, func(value *yamlio.Node, at string) {
				v.Warnings = append(v.Warnings, r.Text(value, at))
			})
		}},
	}...)
	return v, r.Findings() == 0
}
