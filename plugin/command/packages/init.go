package packages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/skeleton"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
)

type initOptions struct {
	name, dir                  string
	chart, repository, version string
	registry                   registryOptions
}

func newInit(env *cli.Env) *cobra.Command {
	o := &initOptions{}
	cmd := &cobra.Command{
		Use:   "init NAME | [NAME] --from-chart CHART",
		Short: "Create a directory with a working package",
		Long: `Creates a directory with a small, complete package: settings, a server with an
endpoint, a hook, and example objects. It never overwrites existing files.

With --from-chart, the package installs an ordinary Helm chart instead. The values of the chart
are its settings. NAME defaults to the name of the chart.
CHART is a directory, an archive, its URL, oci://HOST/REPOSITORY, or a chart of --repo.
The package gets a copy of the chart and its dependencies. To change a default, edit
values.yaml. For a new version of the chart, wrap it again and repeat your edits.

Check openapi/settings.yaml, because the command guesses from their names which values are
secret. Then run "packages lint", and fix these errors:

  scope        switch off cluster-scoped objects in values.yaml
  name-length  use a shorter NAME, or set a subchart's nameOverride
  template     set the chart's required values, or pass --settings

Publish it with "packages push". "d8 package build" drops Chart.yaml and values.yaml.`,
		Example: fmt.Sprintf(`  # a package in ./shop
  %[1]s packages init shop

  # a package in ./cache that installs a chart
  %[1]s packages init cache --from-chart oci://registry.example.com/charts/cache --version 2.1.0`, env.Name),
		Args: o.checkArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				o.name = args[0]
			}
			if o.chart != "" {
				return o.wrapChart(cmd.Context(), env)
			}
			return o.writeExample(env)
		},
	}
	f := flags.For(cmd)
	f.StringVar(&o.dir, "dir", "", "Target directory (default ./NAME)", flags.Common)
	f.StringVar(&o.chart, "from-chart", "",
		"Chart to wrap: a directory, an archive or its URL, oci://HOST/REPOSITORY, REPO/NAME of Helm, or a name in --repo",
		flags.Common)
	f.StringVar(&o.repository, "repo", "", "URL of the chart repository", flags.Input)
	f.StringVar(&o.version, "version", "", "Version of the chart, or a constraint (default: the highest)", flags.Common)
	o.registry.addFlags(cmd)
	_ = cmd.MarkFlagDirname("dir") // only fails if the flag doesn't exist
	return cmd
}

func (o *initOptions) checkArgs(cmd *cobra.Command, args []string) error {
	if o.chart != "" && len(args) == 0 {
		return nil
	}
	if o.chart == "" && (o.repository != "" || o.version != "" || o.registry != registryOptions{}) {
		return errors.New("--repo, --version and the registry flags need --from-chart")
	}
	return oneArg("NAME")(cmd, args)
}

func (o *initOptions) writeExample(env *cli.Env) error {
	files, err := skeleton.Example(o.name)
	if err != nil {
		return err
	}
	if err := o.write(env, files); err != nil {
		return err
	}
	snapshots := filepath.Join(o.dir, "examples", "objects.yaml")
	env.Note("  %s", env.Commands().WithoutCluster().Plugin("packages", "hooks", "run", "--bundle", o.dir, "--snapshots", snapshots))
	return nil
}

func (o *initOptions) wrapChart(ctx context.Context, env *cli.Env) error {
	from, err := o.chartSource()
	if err != nil {
		return err
	}
	options, err := o.registry.options(env)
	if err != nil {
		return err
	}
	c, err := chartsource.Fetcher{Registry: options}.FetchComplete(ctx, from)
	if err != nil {
		return err
	}
	o.name = cmp.Or(o.name, c.Metadata().Name)
	files, omitted, err := skeleton.FromChart(c, o.name)
	if err != nil {
		return err
	}
	for _, file := range omitted {
		env.Note("skipped: %s (%s)", file.Path, file.Reason)
	}
	return o.write(env, files)
}

// chartSource reads --from-chart as Helm does: an existing path comes before a name.
func (o *initOptions) chartSource() (chartsource.Source, error) {
	_, err := os.Stat(o.chart)
	isPath := o.repository == "" && (err == nil || looksLikeChartPath(o.chart))
	switch {
	case !isPath:
		return chartsource.Source{Name: o.chart, Repository: o.repository, Version: o.version}, nil
	case err != nil:
		return chartsource.Source{}, fmt.Errorf("--from-chart: %w. For a chart in a repository, use --repo", err)
	case o.version != "":
		return chartsource.Source{}, fmt.Errorf("--version doesn't apply to the local chart %s", o.chart)
	}
	return chartsource.Source{Path: o.chart}, nil
}

func looksLikeChartPath(chart string) bool {
	return filepath.IsAbs(chart) || strings.HasPrefix(chart, ".") || !strings.Contains(chart, "/")
}

// write creates the package, and prints its files and the next steps.
func (o *initOptions) write(env *cli.Env, files []skeleton.File) error {
	o.dir = cmp.Or(o.dir, o.name)
	written, err := skeleton.Write(o.dir, files)
	if err != nil && o.chart != "" {
		return fmt.Errorf("%w: use --dir", err)
	}
	if err != nil {
		return err
	}
	for _, file := range written {
		fmt.Fprintln(env.Text(), filepath.Join(o.dir, filepath.FromSlash(file)))
	}
	commands := env.Commands().WithoutCluster()
	env.Note("\nNext:\n  %s\n  %s", commands.Plugin("packages", "lint", o.dir), commands.Plugin("packages", "render", "--bundle", o.dir))
	return nil
}
