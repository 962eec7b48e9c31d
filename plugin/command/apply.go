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
)

type applyOptions struct {
	write        *writeOptions
	environments environments.Options
	planFile     string
}

func newApply(env *cli.Env) *cobra.Command {
	o := &applyOptions{write: newWriteOptions("apply")}
	cmd := &cobra.Command{
		Use:     "apply [-f FILE|DIR|-] [-k DIR]",
		GroupID: groupChange,
		Short:   "Show the diff, ask for confirmation, then apply and record it",
		Long: `Shows the diff, asks, and applies exactly that diff with server-side apply.
It records the applied objects in the cluster.

If another manager, such as kubectl, changed a field in the cluster, the command restores
the value from your files. If that field also changed in your files, the command refuses
the object. Use --force-conflicts to overwrite the field.

--plan applies a saved plan, and reuses the flags of "plan --save". The command refuses
if a later change to the files or the cluster affects the plan.

Exit codes: 0 done or nothing to do, 1 something failed, 3 something was refused.`,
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
	o.write.addApplyFlags(cmd)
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
	if o.planFile != "" && !o.write.run.Plan.WriteUnchanged { // Validate refuses both together
		o.write.apply.Saved, err = readPlan(cmd, o.planFile)
		if err != nil {
			return err
		}
	}
	return o.write.Complete()
}

// Validate checks that the flags fit together.
func (o *applyOptions) Validate() error {
	policy := o.write.run.Plan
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
		return o.write.applyEach(ctx, env, o.environments.Names)
	}
	err := o.write.applyFiles(ctx, env)
	return explainPlanMistake(err, o.planFile, o.write.run.Source.Files)
}

// addApplyFlags adds the flags that apply and state sync have in common.
func (o *writeOptions) addApplyFlags(cmd *cobra.Command) {
	options.AddSourceFlags(cmd, &o.run.Source)
	options.AddClusterOverrideFlags(cmd, &o.run.Source)
	o.view.AddFlags(cmd)
	options.AddPlanFlags(cmd, &o.run.Plan)
	options.AddOverrideFlags(cmd, &o.run.Plan)
	o.addUpdateFlags(cmd)
	o.addFlags(cmd)
	o.addSelectFlags(cmd)
	o.addHistoryFlags(cmd)
	options.AddValidateFlag(cmd, &o.run.Source)
	f := flags.For(cmd)
	f.BoolVar(&o.apply.Atomic, "atomic", false,
		"Refuse a plan that can't be applied completely, and roll back a failed run",
		flags.Common, flags.NotInUndo, flags.InShortHelp("apply"))
	f.BoolVar(&o.run.Plan.WriteUnchanged, "always-write", false, "Also write unchanged objects",
		flags.Changes, flags.NotInUndo)
	f.BoolVar(new(bool), "sync", false, "Accepted for old scripts: apply always writes only changes",
		flags.Hidden, flags.NotInUndo)
}

// addUpdateFlags adds the flags that rollback has too.
func (o *writeOptions) addUpdateFlags(cmd *cobra.Command) {
	o.undoFlags = cmd.Flags()
	f := flags.For(cmd)
	cli.AddDryRunFlag(cmd, &o.dryRun, "none", "Dry run: none, client (only show the diff), server (also validate new objects)")
	f.BoolVar(&o.wait, "wait", true, "Wait for applied objects to be ready", flags.Waiting, flags.KeptInUndo)
	f.BoolVar(&o.failFast, "fail-fast", false,
		"End the run when Pods keep crashing, or lack their image, Secret or ConfigMap",
		flags.Waiting, flags.NotInUndo, flags.InShortHelp("apply"))
	f.BoolVar(&o.run.Apply.Replan, "replan", false, "Use a new plan for objects that changed since the diff",
		flags.Changes, flags.KeptInUndo)
	f.StringVar(&o.maxPrune, "max-prune", "", "Refuse to delete more objects than this number or percentage (10, 20%)",
		flags.Deletion, flags.NotInUndo)
	options.AddChangeNamespaceFlag(cmd, &o.run.Plan)
}
