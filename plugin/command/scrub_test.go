package command

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestWarningsHideValuesOfSecretSources(t *testing.T) {
	var out bytes.Buffer
	env := &Env{IOStreams: genericiooptions.IOStreams{ErrOut: &out}}
	env.warn("the host is db.example")
	env.secrets.Store(mask.NewSecrets("example-password"))
	env.warn("the chart says example-password")
	assert.Equal(t, "Warning: the host is db.example\nWarning: the chart says <hidden>\n", out.String())
}
