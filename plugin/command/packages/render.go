package packages

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

type renderOptions struct {
	// application is the argument. Without it, the command renders a package.
	application string
	of          packageOptions
	ask         askOptions
	in          inputOptions
	platform    platformOptions
	maintenance bool
	upgrade     bool
	debug       bool
	output      cli.Output
}

func newRender(env *cli.Env) *cobra.Command {
	o := &renderOptions{}
	cmd := &cobra.Command{
		Use:   "render [NAME | --bundle PACKAGE [--settings FILE]]",
		Short: "Print the rendered objects of an application or a package",
		Long: `With the name of an application, asks the running controller to render its templates
with the current settings and values. NAME is ` + nameUsage + `.

Without NAME, it renders an instance of a package without a cluster. It prints objects
and Helm hooks with the labels of the platform. Endpoints and the templates' cluster
lookups go to standard error. The same input gives the same output, unless a template
uses the time or random values.

Secret values are masked in both cases. Templates see:

  .Values                not nested under the name of the package
  .Application.Instance  Name, Namespace
  .Application.Package   Name, Version, Images.NAME, Registry
  .Application.Settings  the settings with their defaults
  .Platform              see "packages global dump --help"

.Capabilities, .Files and .Release work as in Helm, but the release name has a dot, so don't
use it in object names. .Release.IsInstall is true until a revision is deployed. Every later
revision is an upgrade and runs the upgrade hooks, even if it only restores an object.
Without a cluster, lookup finds nothing. --debug-templates shows the output of dump_debug
VALUE, printf_debug FORMAT ARG..., include_debug and tpl_debug.

An Ingress or HTTPRoute is an endpoint of the application if it has the annotation
packages.deckhouse.io/application-endpoint-description.`,
		Example: fmt.Sprintf(`  # a running application
  %[1]s packages render demo.shop

  # the package in this directory, with the example settings of its schema
  %[1]s packages render

  # a published package, as the instance "blog" in the namespace "team-a"
  %[1]s packages render --bundle registry.example.com/packages/web:v1.2.0 --settings blog.yaml -n team-a --instance blog`, env.Name),
		Args: atMostName,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Complete(args)
			if err := o.Validate(cmd); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
		ValidArgsFunction: completeInstances(env, &o.ask),
	}
	o.ask.addControllerFlags(cmd)
	o.of.addFlags(cmd)
	o.in.addFlags(cmd)
	o.platform.addFlags(cmd)
	f := flags.For(cmd)
	f.BoolVar(&o.maintenance, "maintenance", false, "Add the maintenance mode label", flags.Input)
	f.BoolVar(&o.upgrade, "upgrade", false, "Render as an upgrade (.Release.IsUpgrade), not an install", flags.Input)
	f.BoolVar(&o.debug, "debug-templates", false,
		"Print the output of dump_debug, printf_debug, include_debug and tpl_debug to standard error", flags.Output)
	o.output.AddFlag(cmd, &report.Objects{}).Usage += " (default: a stream of YAML documents)"
	return cmd
}

// Complete reads the argument.
func (o *renderOptions) Complete(args []string) {
	o.application = strings.Join(args, "")
	o.ask.secrets = o.in.showSecrets
}

// Validate checks that the flags fit the argument.
func (o *renderOptions) Validate(cmd *cobra.Command) error {
	return o.ask.validateSubject(cmd, o.application)
}

// Run prints the objects of the package, or of the running application.
func (o *renderOptions) Run(ctx context.Context, env *cli.Env) error {
	if o.application == "" {
		return o.renderPackage(ctx, env)
	}
	return askAboutApplication(env, o.application, func(name string) error { return o.renderApplication(ctx, env, name) })
}

// renderApplication asks the controller for the objects of an application.
func (o *renderOptions) renderApplication(ctx context.Context, env *cli.Env, name string) error {
	client, err := o.ask.client(ctx, env, name)
	if err != nil {
		return err
	}
	stream, err := client.Render(ctx, name)
	if err != nil || o.output.Value == "" {
		_, writeErr := io.WriteString(env.Out, stream)
		return errors.Join(explainNotLoaded(ctx, env, name, err), writeErr)
	}
	loaded, err := yamlio.Load(strings.NewReader(stream), name)
	if err != nil {
		return err
	}
	return o.print(env, loaded.Objects)
}

func (o *renderOptions) renderPackage(ctx context.Context, env *cli.Env) error {
	p, err := o.of.open(ctx, env)
	if err != nil {
		return err
	}
	defer closePackage(env, p)
	unbuilt := slices.Sorted(maps.Values(p.UnbuiltImages()))
	if len(unbuilt) > 0 {
		env.Note("not built yet, so the digests are placeholders: %s", strings.Join(unbuilt, ", "))
		p.Bundle = p.WithPlaceholders()
	}
	prepared, err := o.in.prepareAndValidate(ctx, env, p)
	if err != nil {
		return err
	}
	request, err := o.platform.request(env, &o.of)
	if err != nil {
		return err
	}
	o.platform.warnUnmetRequirements(env, p.Definition.Requirements)
	request.Maintenance = o.maintenance
	if o.upgrade {
		request.Revision = 2
		request.Upgrade = true
	}
	if o.debug {
		request.ShowSecrets = o.in.showSecrets
		request.Debug = func(function, text string) {
			env.Note("%s: %s", function, printers.CleanParagraph(strings.TrimSpace(text), "  "))
		}
	}
	result, err := prepared.Render(ctx, request)
	if err != nil {
		return err
	}
	masker := prepared.HideSettings(env.Masker(o.in.showSecrets), request.Instance, result)
	printRemarks(env, result, masker)
	return o.print(env, shownObjects(result.All(), masker))
}

// printRemarks prints the warnings, lookups and endpoints of a rendering. Templates can put a setting into each.
func printRemarks(env *cli.Env, result *render.Result, masker mask.Masker) {
	for _, w := range result.Warnings {
		env.Warn(masker.Scrub(w.String()))
	}
	for _, l := range result.Lookups {
		env.Warn(fmt.Sprintf("lookup of %s %s %s/%s: returns nothing, because rendering uses no cluster",
			l.APIVersion, l.Kind, l.Namespace, masker.Scrub(l.Name)))
	}
	for _, e := range result.Endpoints {
		env.Note("endpoint: %s  %s", masker.Scrub(e.URL), masker.Scrub(e.Description))
	}
}

func (o *renderOptions) print(env *cli.Env, objects []object.Object) error {
	if o.output.Value != "" {
		list := report.NewObjects()
		for _, obj := range objects {
			list.Items = append(list.Items, obj.Body)
		}
		return env.PrintResult(o.output, list, nil)
	}
	return writeObjects(env.Out, objects)
}

// validateSubject checks the flags of a command that works on an application, or without that argument on a package.
func (o *askOptions) validateSubject(cmd *cobra.Command, application string) error {
	if application == "" {
		if o.given() {
			return errors.New("--socket and --via need the name of an application")
		}
		return nil
	}
	asked := []string{"socket", "via", "system-namespace", "show-secrets", "settings-only", "output"}
	var otherErr error
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains(asked, f.Name) && cmd.InheritedFlags().Lookup(f.Name) == nil {
			otherErr = fmt.Errorf("--%s only applies to a package, but %q is read as an application name: use --bundle to select a package",
				f.Name, application)
		}
	})
	if otherErr != nil {
		return otherErr
	}
	return o.validate()
}

func directoryError(arg string) error {
	return fmt.Errorf("%q is a directory: use --bundle to select a package", arg)
}

// askAboutApplication runs a query about the application that an argument names. If the argument is
// also the directory of a package, an error of the query gets a hint.
func askAboutApplication(env *cli.Env, arg string, query func(name string) error) error {
	name, err := instanceName(env, arg)
	if err != nil && source.IsDirectory(arg) {
		return directoryError(arg)
	}
	if err != nil {
		return err
	}
	err = query(name)
	if err == nil || !hasDefinition(arg) {
		return err
	}
	if _, none := errors.AsType[*remote.NoControllerError](err); none {
		err = errors.New(`no controller is running. Start one with "packages controller", or use "packages dev"`)
	}
	return fmt.Errorf("%q is a package directory: use --bundle %[1]s\nIf you meant an application with this name: %w", arg, err)
}
