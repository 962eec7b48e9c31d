package command

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// commandsWithOutput returns the words of every command that has the flag -o.
func commandsWithOutput(cmd *cobra.Command, words []string) [][]string {
	var out [][]string
	if flag := cmd.Flags().Lookup("output"); flag != nil && flag.Shorthand == "o" {
		out = append(out, words)
	}
	for _, sub := range cmd.Commands() {
		out = append(out, commandsWithOutput(sub, append(slices.Clip(words), sub.Name()))...)
	}
	return out
}

// checkOutput runs a command without its work, and reports whether the work would have started.
func checkOutput(t *testing.T, words []string, value string) (started bool, err error) {
	root := commandTree()
	cmd, _, err := root.Find(words)
	require.NoError(t, err)
	cmd.Args, root.PersistentPreRunE = cobra.ArbitraryArgs, nil
	cmd.Flags().VisitAll(func(f *pflag.Flag) { delete(f.Annotations, cobra.BashCompOneRequiredFlag) })
	cmd.RunE = func(*cobra.Command, []string) error { started = true; return nil }
	root.SetArgs(append(slices.Clip(words), "-o", value))
	err = root.Execute()
	return started, err
}

func TestEveryOutputFlagIsCheckedBeforeAnyWork(t *testing.T) {
	all := commandsWithOutput(commandTree(), nil)
	require.Greater(t, len(all), 25)
	for _, words := range all {
		t.Run(strings.Join(words, " "), func(t *testing.T) {
			cmd, _, err := commandTree().Find(words)
			require.NoError(t, err)
			complete, ok := cmd.GetFlagCompletionFunc("output")
			require.True(t, ok)
			values, _ := complete(cmd, nil, "")
			require.Subset(t, values, []string{"json", "yaml"})

			started, refusal := checkOutput(t, words, "nonsense")
			require.False(t, started)
			require.ErrorContains(t, refusal, `found "nonsense"`)
			for _, value := range values {
				require.ErrorContains(t, refusal, value)
			}
			started, err = checkOutput(t, words, "json")
			require.NoError(t, err)
			require.True(t, started)
			started, err = checkOutput(t, words, "jsonpath={.a")
			require.Error(t, err)
			require.False(t, started, "an invalid template")
		})
	}
}

func TestOutputFlagOnlyAcceptsFormatsOfTheResult(t *testing.T) {
	for line, want := range map[string]bool{
		"diff html": true, "status html": false, "status name": true, "version name": false, "apply events": true, "diff events": false,
	} {
		command, value, _ := strings.Cut(line, " ")
		started, err := checkOutput(t, []string{command}, value)
		assert.Equal(t, want, started, "%s: %v", line, err)
	}
}
