package command

import (
	"errors"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

func TestUnknownCommandsAndFlagsGetSuggestions(t *testing.T) {
	for line, want := range map[string]string{
		"deploy -a web -f x": "apply", "inspect": "status", "ls": "status", "list": "status", "delete": "destroy",
		"aply": "apply", "state ls": "list", "state drfit": "drift", "packages lsit": "list",
		"diff --prnue": "--prune", "apply -a web": "--manifest", "status --kube-context x": "--context",
		"desrtoy": "destroy", "state forgt": "forget",
		"apply --env prod": "--environment", "apply --version 1": "--chart-version", "apply --auto-approve": "--yes", "validate": "check",
		"plan --out plan": "--save", "state mv": "rename", "apply --manfest web": "--manifest", "diff --show-sec": "--show-secrets",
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

func runLine(t *testing.T, args ...string) error {
	t.Helper()
	root := NewRoot(cli.SystemEnv("dev", nil))
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		var set []string
		cmd.Flags().Visit(func(f *pflag.Flag) { set = append(set, f.Name+"="+f.Value.String()) })
		return errors.New("runs with " + strings.Join(set, " ") + ".")
	}
	root.SetArgs(args)
	return root.ExecuteContext(t.Context())
}

func TestDistantWordsGetNoGuess(t *testing.T) {
	for _, line := range []string{"status --rep", "version --env", "version --repo", "apply --hook", "status --short", "tests", "apply --render"} {
		assert.NotContains(t, runLine(t, strings.Fields(line)...).Error(), "did you mean", line)
	}
}

func TestArgumentsNameTheManifest(t *testing.T) {
	for line, want := range map[string]string{
		"status web":                 "with manifest=[web].",
		"status deploy/web":          "with .",
		"logs web/prod deploy/api":   "with manifest=[web/prod].",
		"history web/prod":           "with manifest=[web/prod].",
		"rollback web 3":             "with manifest=[web] to=3.",
		"rollback web 0":             "with manifest=[web].",
		"rollback --manifest web 3":  "with manifest=[web] to=3.",
		"rollback web last":          "wanted the number of a revision",
		"destroy web":                "with manifest=[web].",
		"destroy web --manifest api": "which is set too",
		"apply web":                  "use -f or -k",
		"apply web ./chart -f x":     "--chart to name a chart",
		"status deploy web":          "write deploy/web",
		"destroy -e a -e b":          `already set to "a"`,
		"state lock web -e a -e b":   `already set to "a"`,
		"destroy -e a -e a":          "with environment=a.",
	} {
		assert.ErrorContains(t, runLine(t, strings.Fields(line)...), want, line)
	}
	for _, command := range []string{"diff", "plan", "apply", "build", "check", "chart list", "state list", "state diff", "state drift", "state sync"} {
		assert.ErrorContains(t, runLine(t, append(strings.Fields(command), "web", "-f", "x")...), "manifest=[web].", command)
	}
	for _, command := range []string{"status", "logs", "rollback", "destroy", "state forget", "packages render", "packages values"} {
		assert.ErrorContains(t, runLine(t, append(strings.Fields(command), "")...), "an argument is empty", command)
	}
}
