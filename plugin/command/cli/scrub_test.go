package cli

import (
	"bytes"
	"errors"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestWarningsHideValuesOfSecretSources(t *testing.T) {
	var out bytes.Buffer
	env := &Env{IOStreams: genericiooptions.IOStreams{ErrOut: &out}}
	env.Warn("the host is db.example")
	env.secrets.Store(mask.NewSecrets("example-password"))
	env.Warn("the chart says example-password")
	assert.Equal(t, "Warning: the host is db.example\nWarning: the chart says <hidden>\n", out.String())
}

func TestErrorsAndTheLogHideValuesOfSecretSources(t *testing.T) {
	var out bytes.Buffer
	env := &Env{IOStreams: genericiooptions.IOStreams{ErrOut: &out}}
	root := &cobra.Command{SilenceErrors: true, SilenceUsage: true, RunE: func(*cobra.Command, []string) error {
		env.secrets.Store(mask.NewSecrets("example-password"))
		klog.Info("a library says example-password")
		return errors.New("the server says example-password")
	}}
	env.AddFlags(root)
	code, message := env.Execute(root, []string{})
	assert.Equal(t, ExitFailed, code)
	assert.Equal(t, "the server says <hidden>", message)
	assert.Contains(t, out.String(), "a library says <hidden>")
}
