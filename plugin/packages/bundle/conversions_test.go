package bundle

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestBrokenConversionsAreErrors(t *testing.T) {
	for text, want := range map[string]string{
		"version: 3\nconversions: [.]":    "wanted a file with version 2",
		"version: 2":                      "at least one jq program",
		"version: 2\nconversions: [nope]": "invalid jq program",
	} {
		_, findings, err := Read(fstest.MapFS{conversionsDir + "/v2.yaml": {Data: []byte(text)}})
		require.NoError(t, err)
		assert.ErrorContains(t, AsError(findings), want)
	}
}
