package records

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestOtherEnvironmentsAreFoundInUTF16(t *testing.T) {
	t.Chdir(t.TempDir())
	file := fixture.UTF16("spec: {environments: {dev: {}, prod: {}}}")
	require.NoError(t, os.WriteFile(input.DefaultFile, []byte(file), 0o600))
	loader := &input.Loader{}
	loaded, err := loader.Load(input.Source{Environment: "dev"})
	require.NoError(t, err)
	k := &Lookup{Loader: loader, Loaded: loaded, files: map[string]*input.Loaded{}}

	lasting, err := k.listNonPreviews()
	require.NoError(t, err)
	assert.Equal(t, []string{"dev", "prod"}, config.Names(lasting))

	prod, err := k.LoadEnvironment("prod")
	require.NoError(t, err)
	require.NotNil(t, prod)
	assert.Equal(t, []string{"dev", "prod"}, config.Names(prod.File.Declared))
}
