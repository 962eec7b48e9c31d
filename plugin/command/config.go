package command

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/text"
)

func newConfig(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "config",
		GroupID: groupOther,
		Short:   "Inspect the diff rules and their effects",
		Args:    options.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newConfigDefaults(env), newConfigExplain(env))
	return cmd
}

func newConfigDefaults(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "defaults",
		Short: "Print the built-in rules as a kapp Config document",
		Args:  options.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := io.WriteString(env.Out, rules.DefaultsText())
			return err
		},
	}
	options.AddRecordNamespaceFlag(cmd, env)
	return cmd
}

type explainOptions struct {
	source input.Source
	plan   planner.Policy
	output cli.Output
	show   bool
}

func newConfigExplain(env *cli.Env) *cobra.Command {
	o := &explainOptions{plan: planner.ManifestPolicy()}
	cmd := &cobra.Command{
		Use:   "explain KIND/NAME [PATH]",
		Short: "Explain why each field of an object does or doesn't differ",
		Example: fmt.Sprintf(`  # explain the replicas field of a Deployment
  %s config explain deployment/web .spec.replicas`, env.Name),
		Args: options.WantArgs(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args) },
	}
	options.AddSourceFlags(cmd, &o.source)
	options.AddClusterOverrideFlags(cmd, &o.source)
	options.AddPlanFlags(cmd, &o.plan)
	o.output.AddFlag(cmd, &text.ExplanationList{})
	flags.For(cmd).BoolVar(&o.show, "show-secrets", false, "Don't mask the values of Secrets, and passwords outside them", flags.Output)
	options.AddRecordNamespaceFlag(cmd, env)
	return cmd
}

func (o *explainOptions) run(ctx context.Context, env *cli.Env, args []string) error {
	kind, name, ok := strings.Cut(args[0], "/")
	if !ok || kind == "" || name == "" {
		return fmt.Errorf("wanted KIND/NAME, found %q", args[0])
	}
	path := ""
	if len(args) == 2 {
		path = args[1]
	}
	o.plan.Refresh = true
	o.plan.Explain = true
	o.plan.RemoveAdded = new(false)
	o.plan.RestartsStale = new(false)
	planned, err := run.Plan(ctx, env.Loader(), o.source, o.plan)
	if err != nil {
		return err
	}
	views.PrintRemarks(env, planned.Review.Findings.Mistakes())
	result := planned.Plan
	list := text.NewExplanationList(nil)
	for _, e := range report.Explain(result, report.Selection{Kinds: []string{kind}, Names: []string{name}}, env.Masker(o.show)) {
		list.Items = append(list.Items, e.Under(path))
	}
	if len(list.Items) == 0 {
		return fmt.Errorf("%s not found in the files: use a kind and name that the build command prints", args[0])
	}
	return views.PrintResult(env, o.output, list)
}
