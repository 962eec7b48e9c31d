package command

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

// hideGlobalFlags hides the global flags in the help of single commands, because there
// are many. As in kubectl, `options` lists them. Completion and parsing still support
// them.
func hideGlobalFlags(root *cobra.Command, env *cli.Env) {
	usage := root.UsageFunc()
	hide := func(hidden bool) {
		root.PersistentFlags().VisitAll(func(f *pflag.Flag) { f.Hidden = hidden || isOldFlag(f.Name) })
	}
	root.SetUsageFunc(func(c *cobra.Command) error {
		hide(true)
		defer hide(false)
		if err := usage(c); err != nil {
			return err
		}
		_, err := fmt.Fprintf(c.OutOrStderr(), "\nUse %q for the flags of every command: the connection, --color, -v and --profile.\n", env.Name+" options")
		return err
	})
}
