package builder

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNamespaceConflictQuotesNoFields(t *testing.T) {
	const one = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: a}, data: {key: hush-hush}}\n"
	both := one + strings.Replace(one, "namespace: a", "namespace: b", 1)
	_, err := Builder{}.Build(t.Context(), Manifest{Type: TypeYAML, Path: "both", Inline: strings.NewReader(both), Namespace: "shop"})
	require.ErrorContains(t, err, "two objects become ConfigMap shop/c")
	assert.NotContains(t, err.Error(), "hush-hush")
}
