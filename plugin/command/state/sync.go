package state

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
)

type syncOptions struct{ write *write.Options }

func newSync(env *cli.Env) *cobra.Command {
	o := &syncOptions{write: write.NewOptions("state sync")}
	cmd := &cobra.Command{
		Use:   "sync",
		Short: "Run apply, and prune with --prune or TAZUNA_STATE_SYNC_DELETE=true",
		Args:  options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(env); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
	}
	o.write.AddApplyFlags(cmd)
	o.write.View.PreferText(cmd)
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	return cmd
}

// Complete sets the options that follow from the flags and from the environment.
func (o *syncOptions) Complete(env *cli.Env) error {
	policy := &o.write.Run.Plan
	o.write.Run.NeedsExactHashes = true // state diff compares only hashes, and must be empty afterwards
	if env.Getenv("TAZUNA_STATE_SYNC_DELETE") == "true" {
		policy.Prune = true
	}
	return o.write.Complete()
}

// Validate checks the values of the flags.
func (o *syncOptions) Validate() error { return o.write.Validate() }

// Run plans, asks and applies.
func (o *syncOptions) Run(ctx context.Context, env *cli.Env) error {
	return o.write.ApplyFiles(ctx, env)
}
