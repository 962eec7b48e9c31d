package command

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

func TestNoteAboutOtherRecordsIsShort(t *testing.T) {
	var stderr bytes.Buffer
	env := &cli.Env{Getenv: func(string) string { return "" }, IOStreams: genericiooptions.IOStreams{ErrOut: &stderr}}
	noteOrphans(env, strings.Fields("a b c d e f g h"))
	assert.Contains(t, stderr.String(), "this file: a, b, c, d, e and 3 more.")
}
