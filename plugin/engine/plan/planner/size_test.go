package planner

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOverfull(t *testing.T) {
	full := strings.Repeat("a", maxValueBytes)
	encoded := base64.StdEncoding.EncodeToString([]byte(full))
	object := func(kind, version string, parts map[string]any) map[string]any {
		parts["kind"], parts["apiVersion"], parts["metadata"] = kind, version, map[string]any{"name": "a"}
		return parts
	}
	for name, test := range map[string]struct {
		body map[string]any
		want string
	}{
		"a full ConfigMap":          {object("ConfigMap", "v1", map[string]any{"data": map[string]any{"a": full}}), ""},
		"one byte more":             {object("ConfigMap", "v1", map[string]any{"data": map[string]any{"a": full, "b": "x"}}), "too large: its values have 1048577 bytes, and a ConfigMap allows at most 1048576"},
		"in two parts":              {object("ConfigMap", "v1", map[string]any{"data": map[string]any{"a": "x"}, "binaryData": map[string]any{"b": encoded}}), "too large: its values have 1048577 bytes, and a ConfigMap allows at most 1048576"},
		"a full Secret":             {object("Secret", "v1", map[string]any{"data": map[string]any{"a": encoded}}), ""},
		"stringData overrides data": {object("Secret", "v1", map[string]any{"data": map[string]any{"a": encoded}, "stringData": map[string]any{"a": "x"}}), ""},
		"a Secret over the limit":   {object("Secret", "v1", map[string]any{"data": map[string]any{"a": encoded}, "stringData": map[string]any{"b": "x"}}), "too large: its values have 1048577 bytes, and a Secret allows at most 1048576"},
		"another kind":              {object("Secret", "demo.example/v1", map[string]any{"data": map[string]any{"a": full, "b": "x"}}), ""},
		"data isn't a mapping":      {object("Secret", "v1", map[string]any{"data": []any{full, "x"}}), ""},
	} {
		if err := checkSize(test.body); test.want == "" {
			assert.NoError(t, err, name)
		} else {
			assert.EqualError(t, err, test.want, name)
		}
	}
}
