package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// noArgs refuses arguments, and names the flags that the user may have meant. Its error has the
// exit code for failures of the command.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var ways []string
	for _, way := range []struct{ flag, text string }{
		{"kustomize", "-f or -k to name files"},
		{"manifest", "--manifest to name a manifest"},
		{"plan", "--plan to name a saved plan"},
	} {
		if f := cmd.Flags().Lookup(way.flag); f != nil && !f.Hidden {
			ways = append(ways, way.text)
		}
	}
	advice := "the command takes no arguments"
	if len(ways) > 0 {
		advice = "use " + strings.Join(ways, ", or ")
	}
	return flagError(cmd, fmt.Errorf("unexpected argument %q: %s", args[0], advice))
}

// wantArgs replaces the error of a check of the number of arguments with the command's usage.
func wantArgs(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) != nil {
			return fmt.Errorf("wanted \"%s %s\", found %s", cmd.Parent().CommandPath(), cmd.Use, wording.Count(len(args), "argument"))
		}
		return nil
	}
}

// acceptManifestFlag lets --manifest stand for the first argument of a command.
func acceptManifestFlag(cmd *cobra.Command) {
	name := cmd.Flags().String("manifest", "", "Name of the manifest, instead of the first argument")
	withName := func(next func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
		return func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("manifest") {
				args = append([]string{*name}, args...)
			}
			return next(cmd, args)
		}
	}
	if cmd.RunE = withName(cmd.RunE); cmd.Args != nil {
		cmd.Args = withName(cmd.Args)
	}
}
