package state

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
)

// acceptManifestFlag lets --manifest stand for the first argument of a command. The command must call prependManifest.
func acceptManifestFlag(cmd *cobra.Command) {
	flags.For(cmd).StringVar(new(string), "manifest", "", "Name of the manifest, instead of the first argument", flags.Common)
	countManifestAsArgument(cmd)
}

// acceptManifestList is acceptManifestFlag for a command whose first argument may be NAME,NAME.
func acceptManifestList(cmd *cobra.Command) {
	flags.For(cmd).Var(new(options.ManifestNames), "manifest", "Names of the manifests, instead of the first argument", flags.Common)
	countManifestAsArgument(cmd)
}

func countManifestAsArgument(cmd *cobra.Command) {
	check := cmd.Args
	if check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error { return check(cmd, prependManifest(cmd, args)) }
	}
}

// prependManifest returns the arguments with the value of --manifest as the first one.
func prependManifest(cmd *cobra.Command, args []string) []string {
	flag := cmd.Flag("manifest")
	if !flag.Changed {
		return args
	}
	return append([]string{strings.Join(flags.ReadValue(flag), ",")}, args...)
}
