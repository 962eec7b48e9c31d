package chartsource

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPartsOfAnIndexHaveAllVersions(t *testing.T) {
	const text = "apiVersion: v1\nentries:\n  a:\n  - version: 1.0.0\n    description: |\n      - b:\n\n    urls:\n    - a.tgz\n# comment\n  - version: 2.0.0\n" +
		"  b:\n    - {version: 3.0.0}\n    - version: 4.0.0\ngenerated: now\n"
	var found []string
	for part := range splitIndex([]byte(text), 1) {
		one, err := parseIndex(part)
		require.NoError(t, err, string(part))
		found = append(found, fmt.Sprint(one.Entries["a"], one.Entries["b"]))
	}
	assert.Equal(t, []string{"[] []", "[{1.0.0 [a.tgz] }] []", "[{2.0.0 [] }] []", "[] [{3.0.0 [] }]", "[] [{4.0.0 [] }]"}, found)
}
