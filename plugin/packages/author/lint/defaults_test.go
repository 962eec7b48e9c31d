//go:build linux || darwin

package lint

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLintRendersWithDefaultsAlone(t *testing.T) {
	const (
		size     = "type: object, properties: {size: {type: integer, default: 64}}"
		optional = "properties: {host: {type: string}, cache: {" + size + "}}"
	)
	for name, test := range map[string]struct {
		file, schema string
		hasHooks     bool
		want         string
	}{
		"object without a default": {file: "settings", schema: optional, want: "without settings"},
		"object with a default":    {file: "settings", schema: "properties: {cache: {default: {}, " + size + "}}"},
		"required object":          {file: "settings", schema: "required: [cache]\n" + optional},
		"another required setting": {file: "settings", schema: "required: [host]\n" + optional, want: "with only"},
		"value that no hook sets":  {file: "values", schema: optional, want: "without settings"},
		"value that hooks may set": {file: "values", schema: optional, hasHooks: true},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{
				"openapi/" + test.file + ".yaml": "type: object\n" + test.schema,
				"templates/cache.yaml":           "# {{ .Values.cache.size }}\n",
			}
			if test.hasHooks {
				files["hooks/lib/cache.sh"] = ""
			}
			found := strings.Join(inspected(t, files), "\n")
			if test.want == "" {
				assert.Empty(t, found)
				return
			}
			assert.Contains(t, found, "templates/cache.yaml:1: warning: an Application "+test.want)
		})
	}
}
