package state

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

type driftOptions struct {
	records        options.Records
	environments   environments.Options
	output         cli.Output
	view           string
	failOn         failon.List
	exitCode, show bool
}

func newDrift(env *cli.Env) *cobra.Command {
	o := &driftOptions{records: options.Records{ReadsObjects: true}}
	cmd := &cobra.Command{
		Use:   "drift",
		Short: "Show changes that others made to recorded objects since the last apply",
		Long: `Lists recorded objects that changed since the last apply: live-drifted, with the fields
and their managers, or live-missing. It also lists the fields that people added. It builds
and writes nothing, and needs no charts or secret providers. An object that a run planned
but didn't reach is "announced", and doesn't count as drift.

A record has only hashes if the original tool wrote it, or if you can't read its Secret.
An object then counts as unchanged if the fields that this tool owns match the hash.
Other objects are reported as "unknown", with the managers that wrote them since.`,
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(cmd, env); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
	}
	o.records.AddFlags(cmd)
	o.output.AddFlag(cmd, &record.StateDrift{})
	f := flags.For(cmd)
	f.BoolVar(&o.exitCode, "exit-code", false, "Exit with 1 when there is drift, or no record to check", flags.Output)
	f.StringVar(&o.view, "view", "",
		"Layout: changes (default on a terminal), text (a table with hashes, default elsewhere). $TAZUNA_VIEW sets the default",
		flags.Output)
	f.BoolVar(&o.show, "show-secrets", false, options.ShowAddedHelp, flags.Output)
	options.AddFailOnAddedFlag(cmd, &o.failOn)
	o.environments.AddFlag(cmd)
	_ = cmd.RegisterFlagCompletionFunc("view", cobra.FixedCompletions([]string{views.Changes, views.Text}, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	options.AddRecordNamespaceFlag(cmd, env)
	o.records.From.AddFlag(cmd)
	options.AcceptManifestArgument(cmd)
	return cmd
}

// Complete selects the source of the records, and the environments.
func (o *driftOptions) Complete(cmd *cobra.Command, env *cli.Env) error {
	if err := o.records.From.Complete(cmd, env); err != nil {
		return err
	}
	return o.environments.Complete(cmd)
}

// Validate checks the values of the flags.
func (o *driftOptions) Validate() error { return views.CheckOverview(o.view) }

// Run prints the drift, once for each environment.
func (o *driftOptions) Run(ctx context.Context, env *cli.Env) error {
	if !o.environments.IsSet() {
		return o.runOne(ctx, env)
	}
	return environments.ReadEach(ctx, env, o.environments.Names, o.output, func(env *cli.Env, name string) error {
		own := *o
		own.records.Source.Environment = name
		return own.runOne(ctx, env)
	})
}

func (o *driftOptions) runOne(ctx context.Context, env *cli.Env) error {
	set, err := o.records.Find(ctx, env)
	if err != nil {
		return err
	}
	result, compareErr := o.compare(ctx, set)
	if err := set.RequireNamed(ctx); err != nil {
		return errors.Join(compareErr, err)
	}
	noteOrphans(env, set.Orphans(ctx))
	covered := options.ReportCoverage(ctx, env, set, len(result.Manifests))
	result.LeftOut = covered.LeftOut
	printText := result.Print
	switch {
	case covered.HasGap && result.IsClean(): // "no drift" would be wrong
		printText = func(printers.Options) error { return nil }
	case views.IsChanges(env, o.view):
		printText = func(p printers.Options) error { return result.Review(set.Client.Context().Context, p) }
	}
	if err := errors.Join(compareErr, env.PrintResult(o.output, result, printText)); err != nil {
		return err
	}
	if found := obstacle.FindInReport(&report.Plan{Added: result.Added, FailOn: set.FailOn(o.failOn)}); len(found) > 0 {
		return cli.Exit(cli.ExitRefused, errors.New(strings.Join(append(found.ListReasons(nil), found.ListAdvice()...), "\n")))
	}
	if o.exitCode && (covered.HasGap || len(result.Names()) > 0) {
		return &cli.ExitError{Code: cli.ExitFailed}
	}
	return nil
}

// compare returns the drift of all records, also if some can't be compared.
func (o *driftOptions) compare(ctx context.Context, set *inspect.Set) (*record.StateDrift, error) {
	set.ShowAdded = o.show
	list, err := set.CompareWithLive(ctx)
	return record.NewStateDrift(list), err
}
