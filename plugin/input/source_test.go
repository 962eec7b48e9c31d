package input

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
)

func TestStandardInputCanBeLoadedTwice(t *testing.T) {
	h := &Loader{Host: host.Host{In: strings.NewReader("kind: A")}}
	for range 2 {
		l, err := h.Load(Source{Files: []string{"-"}})
		require.NoError(t, err)
		data, err := io.ReadAll(io.MultiReader(l.Manifests[0].Inline, &standardInput{host: h}))
		require.NoError(t, err)
		assert.Equal(t, "kind: Akind: A", string(data))
	}
}
