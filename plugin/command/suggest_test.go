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
	} {
		root := NewRoot(cli.SystemEnv("dev", nil))
		root.PersistentPreRunE = func(*cobra.Command, []string) error { return errors.New("the command exists") }
		root.SetArgs(strings.Fields(line))
		assert.ErrorContains(t, root.ExecuteContext(t.Context()), `did you mean "`+want+`"?`, line)
	}
}
