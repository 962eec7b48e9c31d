package command

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
)

func TestViewVariableHoldsForEveryCommandWithAView(t *testing.T) {
	var paths [][]string
	var walk func(cmd *cobra.Command, path []string)
	walk = func(cmd *cobra.Command, path []string) {
		if cmd.Flag("view") != nil {
			paths = append(paths, path)
		}
		for _, below := range cmd.Commands() {
			walk(below, append(slices.Clip(path), below.Name()))
		}
	}
	walk(NewRoot(cli.SystemEnv("test", nil)), nil)
	require.Greater(t, len(paths), 10)
	for _, path := range paths {
		view, err := resolveView(t, views.Changes, path...)
		require.NoError(t, err, path)
		require.Equal(t, views.Changes, view, path)
	}
}

func TestViewVariable(t *testing.T) {
	for _, c := range []struct{ variable, args, want, err string }{
		{"", "diff", "", ""},
		{"server", "diff", views.Server, ""},
		{"changes", "diff --view text", views.Text, ""},
		{"server", "diff -o json", "", ""},
		{"fields", "state drift", views.Text, ""},
		{"changez", "diff", "", `$TAZUNA_VIEW: wanted changes, text, fields or server, found "changez"`},
		{"changez", "diff --view fields", views.Fields, ""},
		{"changez", "apply -o events", "", ""},
		{"changez", "state list", "", ""},
	} {
		view, err := resolveView(t, c.variable, strings.Fields(c.args)...)
		if c.err != "" {
			require.EqualError(t, err, c.err)
			continue
		}
		require.NoError(t, err, c)
		require.Equal(t, c.want, view, c)
	}
}

// resolveView returns the value of --view with which a command would run.
func resolveView(t *testing.T, variable string, args ...string) (view string, err error) {
	t.Helper()
	env := cli.SystemEnv("test", nil)
	env.Getenv = func(name string) string { return map[string]string{views.Variable: variable}[name] }
	root := NewRoot(env)
	cmd, _, err := root.Find(args)
	require.NoError(t, err)
	cmd.Args, cmd.RunE = cobra.ArbitraryArgs, func(*cobra.Command, []string) error {
		if flag := cmd.Flag("view"); flag != nil {
			view = flag.Value.String()
		}
		return nil
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) { delete(f.Annotations, cobra.BashCompOneRequiredFlag) })
	root.SetArgs(args)
	err = root.Execute()
	return view, err
}
