package command

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

// The test puts untrusted text into an error and a warning.
func TestMessagesEscapeControlCharacters(t *testing.T) {
	const hostile, harmless = "no\x1b[2Jwhere", `no\x1b[2Jwhere`
	var stderr bytes.Buffer
	env := &cli.Env{
		Name: "kubectl tazuna", Getenv: func(string) string { return "" }, Exit: func(int) { t.Error("ended") },
		IOStreams: genericiooptions.IOStreams{In: strings.NewReader(""), Out: io.Discard, ErrOut: &stderr},
	}
	code, message := env.Execute(NewRoot(env), []string{"tags", "-f", hostile})
	assert.Equal(t, cli.ExitFailed, code)
	assert.Contains(t, message, harmless)
	assert.NotContains(t, message, "\x1b")

	env.Warn("the server says " + hostile)
	assert.Equal(t, "Warning: the server says "+harmless+"\n", stderr.String())
}
