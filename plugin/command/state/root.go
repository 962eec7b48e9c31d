package state

import (
	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
)

// New returns the command state with its subcommands.
func New(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "state",
		Short: "Inspect the records of applied objects",
		Args:  options.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(
		newList(env),
		newDiff(env),
		newDrift(env),
		newSync(env),
		newShow(env),
		newWhich(env),
		newForget(env),
		newAdopt(env),
		newRename(env),
		newRebuild(env),
		newMigrate(env),
		newLock(env),
		newUnlock(env),
	)
	return cmd
}
