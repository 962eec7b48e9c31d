package builder

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestValuesFileWithOnlyAByteOrderMarkIsEmpty(t *testing.T) {
	dir := files(t, `
-- Chart.yaml --
{apiVersion: v2, name: web, version: 1.0.0}
-- templates/settings.yaml --
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}
`)
	for _, saved := range []string{"", "\ufeff", fixture.UTF16("\r\n")} {
		values := override.Values{Files: []override.File{{Path: "given.yaml", Data: []byte(saved)}}}
		b := Builder{Overrides: override.Overrides{Values: values}}
		r, err := b.Build(t.Context(), Manifest{Name: "web", Type: TypeHelm, Path: dir, Options: &helmOptions{}})
		require.NoError(t, err, "%q", saved)
		assert.Equal(t, []string{"given.yaml"}, r.EmptyValues, "%q", saved)
	}
}
