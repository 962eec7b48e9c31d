package command

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/info"
)

type chartListOptions struct {
	source      input.Source
	output      cli.Output
	checkLatest bool
}

func newChart(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "chart",
		GroupID: groupOther,
		Short:   "Inspect the charts of a tazuna.yaml",
		Args:    options.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newChartList(env))
	return cmd
}

func newChartList(env *cli.Env) *cobra.Command {
	o := &chartListOptions{}
	cmd := &cobra.Command{
		Use:   "list [-f FILE]",
		Short: "List the charts that manifests render, with their versions",
		Long: `Lists the charts of helm, helmfile and oras manifests, with the version that the file
requests. It doesn't fetch or render charts, and needs no cluster.

--check-latest looks up the highest version in chart repositories and registries, and
skips pre-releases. With --offline it uses the cached index of a repository, and can't
check registries.

Exit codes: 0 even if a chart is outdated, 1 if a version could not be looked up.`,
		Example: fmt.Sprintf(`  %[1]s chart list
  %[1]s chart list --check-latest -o 'jsonpath={.charts[?(@.outdated)].release}'`, env.Name),
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	f := flags.For(cmd)
	f.StringSliceVarP(&o.source.Files, "filename", "f", nil, "The tazuna.yaml (default ./tazuna.yaml)", flags.Common)
	f.Var((*options.ManifestNames)(&o.source.Manifests), "manifest", "Manifests to list", flags.Common)
	f.StringSliceVarP(&o.source.Tags, "tags", "t", nil, "Select manifests by any of these tags", flags.Selection)
	options.AddFileFlags(cmd, &o.source)
	f.BoolVar(&o.source.Offline, "offline", false, "Use only cached indexes and artifacts", flags.Input)
	f.BoolVar(&o.source.NoCache, "no-cache", false, "Fetch indexes and artifacts without using the cache", flags.Input)
	f.BoolVar(&o.checkLatest, "check-latest", false, "Ask repositories and registries for the highest version",
		flags.Input)
	o.output.AddFlag(cmd, &info.ChartList{}).Usage += "; name lists the outdated charts with --check-latest"
	options.AcceptManifestArgument(cmd)
	return cmd
}

func (o *chartListOptions) run(ctx context.Context, env *cli.Env) error {
	uses, builder, err := env.Loader().Charts(ctx, o.source)
	if err != nil {
		return err
	}
	items := make([]info.ChartItem, len(uses))
	for i, u := range uses {
		items[i] = info.ChartItem{
			Manifest:   u.Manifest,
			Release:    u.Release,
			Namespace:  u.Namespace,
			Chart:      u.Chart,
			Repository: u.Repository,
			Version:    u.Version,
			File:       u.File,
			Line:       u.Line,
		}
	}
	failed := 0
	if o.checkLatest {
		for i, latest := range builder.LatestCharts(ctx, uses) {
			items[i].Latest = latest.Version
			items[i].Outdated = latest.Outdated
			if latest.Err != nil {
				items[i].Error = latest.Err.Error()
				env.Warn(items[i].Error)
				failed++
			}
		}
	}
	if err := views.PrintResult(env, o.output, info.NewChartList(items, o.checkLatest)); err != nil {
		return printers.IgnoreClosed(err)
	}
	if failed > 0 {
		return fmt.Errorf("the latest version of %s could not be looked up", wording.Count(failed, "chart"))
	}
	return ctx.Err()
}
