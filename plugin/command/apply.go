package command

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/help"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
)

type applyOptions struct {
	write        *write.Options
	environments environments.Options
	planFile     string
}

func newApply(env *cli.Env) *cobra.Command {
	o := &applyOptions{write: write.NewOptions("apply")}
	cmd := &cobra.Command{
		Use:     "apply [-f FILE|DIR|-] [-k DIR]",
		GroupID: groupChange,
		Short:   "Show the diff, ask for confirmation, then apply and record it",
		Long: `Shows the diff, asks, and applies exactly that diff with server-side apply.
It records the applied objects in the cluster.

If a controller changed a field in the cluster, the command restores the value from your
files. A person's edit is the warning drift. If the field also changed in your files, that
is a conflict. Use --force-conflicts to overwrite the field.

A chart deletes the objects that it has dropped since its last good revision. Other objects
that have left the files need --prune.

If a creation or an update is refused, the command writes no object. A warning, such as
for a Service that loses its Pods, also stops a run with --yes. The error ends with all
the flags that the plan needs, such as --recreate --fail-on=-endpoints.

--plan applies a saved plan, and reuses the flags of "plan --save". The command refuses
if a later change to the files or the cluster affects the plan.

Exit codes: 0 done or nothing to do, 1 failed, 3 refused.`,
		Example: fmt.Sprintf(`  # the tazuna.yaml of this directory
  %[1]s apply

  # plain files under the record "web", from CI
  %[1]s apply web -f manifests/ --yes

  # a published chart
  %[1]s apply web --chart oci://r.example/web -n shop

  # exactly the plan of "plan --save plan.json"
  %[1]s apply --plan plan.json --yes`, env.Name),
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(cmd); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
	}
	o.write.AddApplyFlags(cmd)
	flags.For(cmd).StringVar(&o.planFile, "plan", "", "Apply exactly this plan, written by plan --save",
		flags.Common, flags.NotInUndo, flags.NotWithEnvironments, flags.InShortHelp("apply"))
	o.environments.AddFlag(cmd)
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	help.Shorten(cmd)
	return cmd
}

// Complete reads the saved plan, and sets the options that follow from its flags and from the command line.
func (o *applyOptions) Complete(cmd *cobra.Command) (err error) {
	if err := o.environments.Complete(cmd); err != nil {
		return err
	}
	if o.planFile != "" && !o.write.Run.Plan.WriteUnchanged { // Validate refuses both together
		o.write.Apply.Saved, err = readPlan(cmd, o.planFile)
		if err != nil {
			return err
		}
	}
	o.write.Run.Plan.PrunesDropped = !options.HasChosenPrune(cmd)
	return o.write.Complete()
}

// Validate checks that the flags fit together.
func (o *applyOptions) Validate() error {
	policy := o.write.Run.Plan
	switch {
	case o.environments.IsSet() && policy.NoWait:
		return errors.New("--environments waits for each environment before it starts the next, so it can't be used with --wait=false")
	case o.planFile != "" && policy.WriteUnchanged:
		return errors.New("--plan applies exactly the saved plan, so it can't be used with --always-write")
	case o.planFile != "" && !policy.Only.Empty():
		return errors.New("--plan applies the complete saved plan, so it can't be used with --only, --kind, --name, --selector or --diff-filter")
	}
	return o.write.Validate()
}

// Run plans, asks and applies.
func (o *applyOptions) Run(ctx context.Context, env *cli.Env) error {
	if o.environments.IsSet() {
		return o.write.ApplyEach(ctx, env, o.environments.Names)
	}
	err := o.write.ApplyFiles(ctx, env)
	return explainPlanMistake(err, o.planFile, o.write.Run.Source.Files)
}
