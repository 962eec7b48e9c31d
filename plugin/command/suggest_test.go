package command

import (
	"errors"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

func TestUnknownCommandsAndFlagsGetSuggestions(t *testing.T) {
	for line, want := range map[string]string{
		"deploy -a web -f x": "apply", "inspect": "status", "ls": "state list", "list": "state list", "delete": "destroy",
		"aply": "apply", "state ls": "list", "state drfit": "drift", "packages lsit": "list",
		"diff --prnue": "--prune", "apply -a web": "--manifest", "status --kube-context x": "--context",
		"desrtoy": "destroy", "state forgt": "forget",
	} {
		root := NewRoot(cli.SystemEnv("dev", nil))
		root.PersistentPreRunE = func(*cobra.Command, []string) error { return errors.New("the command exists") }
		root.SetArgs(strings.Fields(line))
		assert.ErrorContains(t, root.ExecuteContext(t.Context()), `did you mean "`+want+`"?`, line)
	}
}

func TestWordsThatReadNeverSuggestADeletion(t *testing.T) {
	for _, line := range []string{"histroy", "story", "desc", "details", "state target", "state format", "state locks", "packages installed", "packages module display", "apply --print"} {
		root := NewRoot(cli.SystemEnv("dev", nil))
		root.PersistentPreRunE = func(*cobra.Command, []string) error { return errors.New("the command exists") }
		root.SetArgs(strings.Fields(line))
		err := root.ExecuteContext(t.Context())
		assert.ErrorContains(t, err, "unknown", line)
		assert.NotRegexp(t, `did you mean "(destroy|forget|unlock|uninstall|disable|--prune)`, err, line)
	}
}
