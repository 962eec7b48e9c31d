//go:build linux || darwin

package lint

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestConversionsMustKeepCurrentSettings(t *testing.T) {
	for program, want := range map[string]string{
		`.greeting = .text | del(.text)`:                         "overwrite greeting of settings",
		`.greeting = (.text // "hello")`:                         "overwrite greeting of settings",
		`.greeting = (.text | ascii_downcase)`:                   "settings in the current format fail",
		`if has("text") then .greeting = .text | del(.text) end`: "",
	} {
		found := strings.Join(inspected(t, map[string]string{
			"openapi/settings.yaml":       "type: object\nproperties: {greeting: {type: string, default: hello}}\n",
			"openapi/conversions/v2.yaml": "version: 2\nconversions: ['" + program + "']\n",
		}), "\n")
		assert.Contains(t, found, want, program)
		assert.Equal(t, want == "", found == "", program)
	}
}
