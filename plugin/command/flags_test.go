package command

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
)

func commandTree() *cobra.Command {
	return NewRoot(&cli.Env{
		Name: "kubectl tazuna", Getenv: func(string) string { return "" },
		IOStreams: genericiooptions.IOStreams{In: &bytes.Buffer{}, Out: &bytes.Buffer{}, ErrOut: &bytes.Buffer{}},
	})
}

// The file lists the flags in the help of each command of the first release. Scripts
// may use all of them.
func TestReleasedFlagsAreAccepted(t *testing.T) {
	list, err := os.ReadFile("testdata/released-flags.txt")
	require.NoError(t, err)
	root := commandTree()
	root.InitDefaultCompletionCmd("completion")
	for line := range strings.Lines(string(list)) {
		name, flags, _ := strings.Cut(strings.TrimSpace(line), ":")
		cmd, rest, err := root.Find(strings.Fields(name))
		require.NoError(t, err, name)
		require.Empty(t, rest, "command %s not found", name)
		for _, flag := range strings.Fields(flags) {
			assert.NotNil(t, cmd.Flags().Lookup(flag), "%s --%s", name, flag)
		}
	}
}

// Flags for the text of a diff have no effect on a deletion.
func TestViewFlagsAreNotShownWithoutADiff(t *testing.T) {
	diff := &cobra.Command{}
	(&views.Options{}).AddFlags(diff)
	uninstall, _, err := commandTree().Find([]string{"packages", "uninstall"})
	require.NoError(t, err)
	diff.Flags().VisitAll(func(f *pflag.Flag) {
		if found := uninstall.Flags().Lookup(f.Name); found != nil {
			assert.True(t, found.Hidden, "--%s", f.Name)
		}
	})
}

func TestBuildFlagsAreNotShownForRecords(t *testing.T) {
	for _, name := range []string{"status", "state list", "state drift"} {
		cmd, _, err := commandTree().Find(strings.Fields(name))
		require.NoError(t, err)
		for _, flag := range []string{"recursive", "offline", "remote-bases"} {
			assert.True(t, cmd.Flags().Lookup(flag).Hidden, "%s --%s", name, flag)
		}
	}
}
