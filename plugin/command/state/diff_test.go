package state

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestNoteAboutOtherRecordsIsShort(t *testing.T) {
	var stderr bytes.Buffer
	env := &cli.Env{Getenv: func(string) string { return "" }, IOStreams: genericiooptions.IOStreams{ErrOut: &stderr}}
	var all []state.Address
	for _, name := range "abcdefgh" {
		all = append(all, state.Address{Manifest: string(name)})
	}
	noteOrphans(env, all)
	assert.Contains(t, stderr.String(), "this file: a, b, c, d, e and 3 more.")
}
