package command

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/help"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

type diffOptions struct {
	source       input.Source
	plan         planner.Policy
	view         views.Options
	selected     options.Selection
	exitCode     bool
	against      input.Baseline
	dryRun       string
	from         options.From
	reusesValues bool
	environments environments.Options
	// save is the file for the saved plan.
	save string

	// Complete sets the other fields.
	selection   report.Selection
	flagsToSave map[string][]string
}

func newDiff(env *cli.Env) *cobra.Command {
	o := &diffOptions{}
	cmd := &cobra.Command{
		Use:     "diff [-f FILE|DIR|-] [-k DIR]",
		GroupID: groupLook,
		Short:   "Show pending changes, and drift since the last apply",
		Long: `Compares the desired, last applied and live objects, and shows only the
differences. It writes nothing.

Exit codes: 0 no difference, 1 differences, 2 an error, 3 a finding of --fail-on.`,
		Example: fmt.Sprintf(`  # the tazuna.yaml of this directory
  %[1]s diff

  # plain files, compared with the last apply of the manifest "web"
  %[1]s diff web -f manifests/ -R

  # what helm upgrade --install would do
  %[1]s diff web --from helm --chart ./chart --values prod.yaml

  # the changes of this branch, without a cluster
  %[1]s diff --against-ref origin/main...`, env.Name),
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(cmd, env); err != nil {
				return cli.UsageError(cmd, err)
			}
			if err := o.Validate(); err != nil {
				return cli.UsageError(cmd, err)
			}
			return o.Run(cmd.Context(), env)
		},
	}
	o.addFlags(cmd)
	o.environments.AddFlag(cmd)
	o.from.DeclareFlag(cmd, "Show what another tool would do with --chart: helm")
	flags.For(cmd).BoolVar(&o.reusesValues, "reuse-values", false, "Merge the given values into those of the release. It needs --from helm",
		flags.Input)
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	help.Shorten(cmd)
	return cmd
}

func newPlan(env *cli.Env) *cobra.Command {
	o := &diffOptions{view: views.Options{Table: true}}
	cmd := &cobra.Command{
		Use:     "plan [-f FILE|DIR|-] [-k DIR]",
		GroupID: groupLook,
		Short:   "Show what apply would do, and save it as a plan",
		Long: `Compares objects as diff does. With --view text, it prints only the table of
operations. It writes nothing to the cluster.

--save writes a masked plan for "apply --plan". Only its owner can read the file.
The plan is valid only for this cluster, these files and the observed objects.

Exit codes: 0 nothing to do, 1 something to do, 2 an error, 3 a finding of --fail-on.
With --save, 3 means any refusal of "apply --plan".`,
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(cmd, env); err != nil {
				return cli.UsageError(cmd, err)
			}
			if err := o.Validate(); err != nil {
				return cli.UsageError(cmd, err)
			}
			return o.Run(cmd.Context(), env)
		},
	}
	o.addFlags(cmd)
	flags.For(cmd).StringVar(&o.save, "save", "", "Save the plan in this file, for apply --plan",
		flags.Common, flags.NotInPlan, flags.InShortHelp("plan"))
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	help.Shorten(cmd)
	return cmd
}

func (o *diffOptions) addFlags(cmd *cobra.Command) {
	o.plan = planner.ManifestPolicy()
	options.AddSourceFlags(cmd, &o.source)
	options.AddValidateFlag(cmd, &o.source)
	o.view.AddFlags(cmd)
	o.selected.AddFlags(cmd)
	options.AddPlanFlags(cmd, &o.plan)
	options.AddChangeNamespaceFlag(cmd, &o.plan)
	options.AddOverrideFlags(cmd, &o.plan)
	options.AddClusterOverrideFlags(cmd, &o.source)
	options.AddKeepSetFlag(cmd, &o.source)
	options.AddBaselineFlags(cmd, &o.against)
	flags.For(cmd).BoolVar(&o.exitCode, "exit-code", true, "Exit with 1 when there are differences",
		flags.Output, flags.NotInPlan, flags.InShortHelp("plan", "diff"))
	cli.AddDryRunFlag(cmd, &o.dryRun, "server", "Validation of new objects: client (against the server's schemas), server (also with a server-side dry run)")
}

// Complete sets the options that follow from the flags.
func (o *diffOptions) Complete(cmd *cobra.Command, env *cli.Env) (err error) {
	if err := o.from.CompleteForDiff(cmd, env); err != nil {
		return err
	}
	if err := o.environments.Complete(cmd); err != nil {
		return err
	}
	o.selection, err = o.selected.Parse()
	if err != nil {
		return err
	}
	o.flagsToSave = listFlagsToSave(cmd)
	o.source.FindUnusedValues = true
	o.source.FindGenerated = o.save != ""
	o.plan.PrunesDropped = !options.HasChosenPrune(cmd)
	o.plan.DryRunCreates = o.dryRun != "client"
	o.plan.Refresh = o.plan.Refresh || o.view.ShowIgnored // only compared objects have ignored differences
	o.view.Concludes = o.selection.Empty() && o.view.Name != views.Fields && !o.environments.IsSet()
	return nil
}

// Validate checks that the flags fit together.
func (o *diffOptions) Validate() error {
	switch {
	case o.dryRun != "client" && o.dryRun != "server" && o.dryRun != "":
		return fmt.Errorf("--dry-run: wanted client or server, found %q", o.dryRun)
	case o.reusesValues && o.from == "":
		return errors.New("--reuse-values needs --from helm: use --keep-set, and repeat --values")
	case o.save != "" && (!o.selection.Empty() || o.against.IsSet()):
		return errors.New("--save needs a complete plan for a cluster, so it can't be used with --against, --against-ref, --against-environment, --only, --kind, --name, --selector or --diff-filter")
	case o.against.IsSet() && (o.plan.RemoveAdded != nil || o.plan.RestartsStale != nil || !o.plan.FailOn.IsOff()):
		return errors.New("--remove-added, --restart-stale and --fail-on need a cluster, so they can't be used with " + options.AgainstFlags)
	case o.against.IsSet() && (o.source.UsesDeployedImages() || o.source.KeepSet):
		return errors.New("--keep-images, --keep-set and --images-from need a cluster, so they can't be used with " + options.AgainstFlags)
	}
	return o.view.Validate()
}

// Run compares and prints. Its error has the exit code.
func (o *diffOptions) Run(ctx context.Context, env *cli.Env) error {
	if o.environments.IsSet() {
		return o.runEach(ctx, env, o.environments.Names)
	}
	report, err := o.compare(ctx, env)
	if err != nil {
		return &cli.ExitError{Code: cli.ExitDiffFailed, Err: err}
	}
	if err := o.view.Print(ctx, env, report); err != nil {
		return cli.Exit(cli.ExitDiffFailed, err)
	}
	err = o.verdict(env, report)
	announceStop(env, report)
	return err
}

// announceStop ends a diff that doesn't fail with the obstacles of an apply, and with the flags that lift them.
func announceStop(env *cli.Env, r *report.Plan) {
	list := r.Obstacles.Lasting()
	if len(list) == 0 || len(list.Failing()) > 0 {
		return
	}
	foreseen := slice.Filter(list, func(o plan.Obstacle) bool { return len(o.CausedBy) > 0 }) // the diff shows the others
	for _, reason := range foreseen.ListReasons(nil) {
		env.Note("note: %s", reason)
	}
	text := "apply --yes will stop on " + strings.Join(list.ListNames(), ", ")
	if len(list.With(plan.OutcomeStop)) == 0 {
		text = "apply will leave objects, because of " + strings.Join(list.ListNames(), ", ")
	}
	if advice := list.AdviseOnFlags(); advice != "" {
		text += ". " + strings.TrimSuffix(advice, " for this run")
	}
	env.Note("%s", text)
}

// compare creates the report for the selected flags.
func (o *diffOptions) compare(ctx context.Context, env *cli.Env) (*report.Plan, error) {
	defer cli.DelayGC()()
	result, err := o.makePlan(ctx, env)
	if err != nil {
		return nil, err
	}
	return o.view.Report(env, result).Narrow(o.selection)
}

// makePlan compares the files with the cluster or with other files.
func (o *diffOptions) makePlan(ctx context.Context, env *cli.Env) (*plan.Review, error) {
	if o.against.IsSet() {
		return env.Loader().Compare(ctx, o.source, o.against, o.selection)
	}
	if o.from == options.FromHelm {
		upgrade := run.HelmUpgrade{Source: o.source, Policy: o.plan, ReusesValues: o.reusesValues}
		return upgrade.Predict(ctx, env.Loader(), o.selection)
	}
	planned, err := run.Plan(ctx, env.Loader(), o.source, o.plan)
	if err != nil {
		return nil, err
	}
	command := obstacle.Diff
	if o.save != "" {
		command = obstacle.Save
	}
	if err := planned.Judge(ctx, o.selection, command); err != nil {
		return nil, err
	}
	if o.save != "" && len(planned.Plan.Failed()) == 0 {
		if err := planned.Save(ctx, o.save, o.flagsToSave); err != nil {
			return nil, err
		}
		env.Note("%s", describeSavedPlan(env, planned, o.save))
	}
	return planned.Review, nil
}

// verdict returns an error with the exit code. An object that couldn't be compared is
// an error, not a difference. The exception is a Secret that the user may not read.
func (o *diffOptions) verdict(env *cli.Env, r *report.Plan) error {
	if failed := r.Failed(); o.save != "" && len(failed) > 0 {
		return cli.Exit(cli.ExitDiffFailed, errors.Join(append(failed, errors.New("the plan is not saved"))...))
	}
	r, unread := r.Compared()
	if unread > 0 {
		env.Note("note: Secrets that could not be read and were not compared: %d. Each counts as a difference, unless its record proves it unchanged", unread)
	}
	n := len(r.Failed())
	if n > 0 && o.view.ShowsReasons(env) {
		return cli.Exit(cli.ExitDiffFailed, fmt.Errorf("%s failed: see above", wording.Count(n, "object")))
	}
	if err := errors.Join(append(r.Failed(), plan.UncheckedError(r.Leftover))...); err != nil {
		return cli.Exit(cli.ExitDiffFailed, err)
	}
	if list := r.Obstacles.Lasting(); len(list.Failing()) > 0 {
		err := fmt.Errorf("%s:%w", r.TitleObstacles(), run.FormatObstacles(list, list.ListAdvice()...))
		return cli.Exit(cli.ExitRefused, host.Shorten(err, host.Seen{Reasons: o.view.ShowsReasons(env)}))
	}
	if r.Differs() && o.exitCode {
		return &cli.ExitError{Code: cli.ExitFailed}
	}
	return nil
}

// runEach compares several environments with their clusters.
func (o *diffOptions) runEach(ctx context.Context, env *cli.Env, names []string) error {
	plans := make([]*report.Plan, len(names))
	all := environments.RunEach(env, names, func(i int, env *cli.Env) (err error) {
		own := *o
		own.source.Environment = names[i]
		plans[i], err = own.compare(ctx, env)
		if err != nil {
			return &cli.ExitError{Code: cli.ExitDiffFailed, Err: err}
		}
		return own.verdict(env, plans[i])
	})
	if err := environments.PrintPlans(ctx, env, &o.view, all, plans); err != nil {
		return cli.Exit(cli.ExitDiffFailed, err)
	}
	for i, r := range plans {
		if r != nil {
			announceStop(all[i].Env, r)
		}
	}
	return environments.JoinFailures(ctx, all)
}
