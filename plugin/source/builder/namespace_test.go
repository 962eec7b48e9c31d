package builder

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

func TestNewNamespaceKeepsTexts(t *testing.T) {
	for _, text := range []string{"\ta\nb", "\ta", "\n\ta\n", "a\n\tb\n", " a\nb", "\n a\n", "yes", "0123"} {
		file := fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {key: %q}}", text)
		r, err := Builder{}.Build(t.Context(), Manifest{Type: TypeYAML, Path: "file", Inline: strings.NewReader(file), Namespace: "shop"})
		require.NoError(t, err, "%q", text)
		assert.Equal(t, text, object.Field(r.Objects[0].Body, "data", "key"))
	}
}

func TestAnnotationWithoutAValueStaysEmptyInAnotherNamespace(t *testing.T) {
	dir := files(t, "-- a.yaml --\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  annotations:\n    owner:\n  labels:\n    team:\n")
	m := yamlAt(dir)
	m.Namespace = "shop"
	objects := build(t, m).Objects
	require.Len(t, objects, 1)
	assert.Equal(t, map[string]any{"owner": ""}, fields.MapAt(objects[0].Body, "metadata", "annotations"))
	assert.Empty(t, fields.TextAt(objects[0].Body, "metadata", "labels", "team"))
}
