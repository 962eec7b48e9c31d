package packages

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type lintOptions struct {
	of       packageOptions
	in       inputOptions
	platform platformOptions
	hooks    hookOptions
	strict   bool
	output   cli.Output
	config   string
	// sources is the original directory if the package is a copy that will be installed.
	sources string
}

const lintHelp = `Reads and renders a package, and prints every problem as FILE:LINE: SEVERITY: TEXT (RULE).
It also renders with the schema's defaults alone, as for an Application without settings.
It runs the hooks with --config, "hook list" or "hook config" to read their configuration.
PACKAGE defaults to the current directory.
The exit code is 1 for errors, and with --strict also for warnings. Notes don't count.

The nearest .pkglint.yaml in the package's directory or its parents lowers rules. For a
built package, the search starts in the current directory, and remote.bundle replaces static.

  version: "1"
  static:
    linters:
      docs: {impact: ignored}
      templates:
        impact: warn
        rules: {pdb: {impact: ignored}}

impact is error, warn or ignored. It never raises a severity. The linters have these rules:

  templates  instance-prefix, instance-namespace, name-length, workload,
             pdb, service-port, annotations, keep-data, orphans, endpoint,
             undeclared-value, "null" (in quotes), tpl-settings, defaults,
             generated-value
  images     images, unbuilt
  hooks      portable-hooks, blind-hook, unbuilt
  openapi    conversions
  docs       readme
  icon       ext, size, shape

Other rules can't be lowered. Rules that only Deckhouse has, such as vpa, have no effect.

Rules: ` + manual.PackageReference

func newLint(env *cli.Env) *cobra.Command {
	o := &lintOptions{}
	cmd := &cobra.Command{
		Use:   "lint [PACKAGE]",
		Short: "Check a package for problems",
		Long:  lintHelp,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && hasPackageOrModule(".") {
				return nil
			}
			return oneArg("the directory of the package")(cmd, args)
		},
		ValidArgsFunction: completeDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.of.bundle = "."
			if len(args) > 0 {
				o.of.bundle = args[0]
			}
			return o.run(cmd.Context(), env)
		},
	}
	o.of.addInstanceFlag(cmd)
	o.of.addRegistryFlags(cmd)
	o.in.addSettingsFlag(cmd)
	o.platform.addFlags(cmd)
	o.hooks.addFlags(cmd)
	flags.For(cmd).BoolVar(&o.strict, "strict", false, "Fail on warnings too", flags.Output)
	flags.For(cmd).StringVar(&o.config, "lint-config", "",
		"File that lowers or switches off rules (default: the nearest "+lint.ConfigFile+")", flags.Input)
	o.output.AddFlag(cmd, &report.Findings{})
	return cmd
}

func (o *lintOptions) inspect(ctx context.Context, env *cli.Env) (*report.Findings, error) {
	p, findings, err := o.open(ctx, env)
	if err != nil {
		return nil, err
	}
	defer closePackage(env, p)
	settings, err := o.in.read(env)
	if err != nil {
		return nil, err
	}
	request, err := o.platform.request(env, &o.of)
	if err != nil {
		return nil, err
	}
	request.Masker.Show = o.in.showSecrets // only dev has the flag
	loader, err := o.hooks.loader(env, &o.of)
	if err != nil {
		return nil, err
	}
	config, configFindings, err := o.readConfig(p.Origin.Directory == "")
	if err != nil {
		return nil, fmt.Errorf("read the lint configuration: %w", err)
	}
	if o.sources != "" { // dev lints a copy
		p.HasFileTimes = false
	}
	result, err := lint.Inspect(ctx, p.Bundle, lint.Inspection{
		Dir:            p.Dir,
		Findings:       findings,
		Settings:       settings,
		Format:         o.in.format,
		Loader:         loader,
		Request:        request,
		Config:         config,
		ConfigFindings: configFindings,
		Placeholders:   o.sources == "",
	})
	if err != nil {
		return nil, err
	}
	if result.Package == "" {
		result.Package = o.of.bundle
	}
	return result, nil
}

// readConfig reads --lint-config, or else the nearest configuration. A built package has no
// directory, so the search starts in the current one.
func (o *lintOptions) readConfig(isBuilt bool) (config lint.Config, findings []report.Finding, err error) {
	file := o.config
	dir := cmp.Or(o.sources, o.of.bundle)
	if isBuilt {
		dir = "."
	}
	if file == "" {
		file, err = lint.FindConfig(dir)
		if file == "" {
			return nil, nil, err
		}
	}
	data, err := inputfile.ReadText(file)
	if err != nil {
		return nil, nil, err
	}
	config, findings = lint.ParseConfig(data, file, isBuilt)
	return config, findings, nil
}

func (o *lintOptions) run(ctx context.Context, env *cli.Env) error {
	result, err := o.inspect(ctx, env)
	if err != nil {
		return err
	}
	err = env.PrintResult(o.output, result, func(to printers.Options) error {
		return packageprinters.Findings(result, to)
	})
	if err != nil {
		return err
	}
	if result.Errors > 0 || (o.strict && result.Warnings > 0) {
		return &cli.ExitError{Code: cli.ExitFailed}
	}
	return nil
}

// open opens the package. A directory can be opened despite faults, but an image must
// be valid.
func (o *lintOptions) open(ctx context.Context, env *cli.Env) (*source.Package, []yamlio.Finding, error) {
	client, err := o.of.registry.client(env)
	if err != nil {
		return nil, nil, err
	}
	opener := source.Opener{Client: client}
	if source.IsDirectory(o.of.bundle) {
		return opener.Inspect(o.of.bundle)
	}
	p, err := opener.Open(ctx, o.of.bundle)
	if err != nil {
		return nil, nil, fmt.Errorf("lint: %w", err)
	}
	return p, p.Warnings, nil
}
