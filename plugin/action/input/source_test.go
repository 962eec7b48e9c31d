package input

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestStandardInputCanBeLoadedTwice(t *testing.T) {
	loader := &Loader{Host: host.Host{In: strings.NewReader("kind: A"), Streams: &host.Streams{}}}
	for range 2 {
		l, err := loader.Load(Source{Files: []string{"-"}})
		require.NoError(t, err)
		data, err := io.ReadAll(io.MultiReader(l.Manifests[0].Inline, &standardInput{loader: loader}))
		require.NoError(t, err)
		assert.Equal(t, "kind: Akind: A", string(data))
	}
}

func TestLenientIsNotSuggestedForATypo(t *testing.T) {
	t.Chdir(t.TempDir())
	for field, isSuggested := range map[string]bool{"recursiv": false, "dependsOn": false, "unheardOfField": true} {
		file := "apiVersion: tazuna.pepabo.com/v1\nkind: Tazuna\nspec: {manifests: [{name: a, type: yaml, path: ., yaml: {" + field + ": x}}]}"
		require.NoError(t, os.WriteFile(DefaultFile, []byte(file), 0o600))
		_, err := (&Loader{}).Load(Source{})
		require.ErrorContains(t, err, "unknown field")
		assert.Equal(t, isSuggested, strings.Contains(err.Error(), "--lenient"), field)
	}
}

func TestEnvironmentsAreFoundInUTF16(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(DefaultFile, []byte(fixture.UTF16("spec: {environments: {prod: {}}}")), 0o600))
	s := Source{Files: []string{DefaultFile}}

	declared, err := s.Environments()
	require.NoError(t, err)
	assert.Equal(t, []string{"prod"}, config.Names(declared))

	s.hasNewFile = true
	s.Environment = "prod"
	l, err := (&Loader{}).Load(s)
	require.NoError(t, err)
	assert.Equal(t, []string{"prod"}, config.Names(l.File.Declared), "a file that the revision lacks")
}
