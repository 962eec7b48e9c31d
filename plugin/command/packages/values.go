package packages

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type valuesOptions struct {
	ask          askOptions
	of           packageOptions
	in           inputOptions
	settingsOnly bool
	output       cli.Output
}

func newValues(env *cli.Env) *cobra.Command {
	o := &valuesOptions{}
	cmd := &cobra.Command{
		Use:   "values [NAME | --bundle PACKAGE [--settings FILE]]",
		Short: "Print the settings or values of an instance as its templates see them",
		Long: `Merges the settings with the schema defaults, validates the result, and
prints it: .Values, or with --settings-only the effective settings. Values that the
schema marks as secret (format: password, writeOnly, x-secret, x-deckhouse-ui-secure-field)
are masked. So are values with secret names, such as adminPassword.

With NAME, prints a table of the values of a running application, each with its origin:
default, settings or a hook.

When the format of the settings changes, add openapi/conversions/v2.yaml, then v3.yaml:

  version: 2
  conversions:  # jq programs, from version 1 to 2
  - if has("size") then .storage.size = .size | del(.size) end

The controller converts spec.settings from spec.settingsVersion, whose default is 1, and
never changes the spec. So a conversion must leave settings in the new format unchanged.
This command converts --settings in the same way.`,
		Args:              atMostName,
		ValidArgsFunction: completeInstances(env, &o.ask),
		RunE: func(cmd *cobra.Command, args []string) error {
			application := strings.Join(args, "")
			if err := o.ask.validateSubject(cmd, application); err != nil {
				return err
			}
			if application != "" {
				return askAboutApplication(env, application, func(name string) error { return o.running(cmd, env, name) })
			}
			return o.run(cmd.Context(), env)
		},
	}
	o.ask.addControllerFlags(cmd)
	o.of.addPackageFlags(cmd)
	o.in.addFlags(cmd)
	f := flags.For(cmd)
	f.BoolVar(&o.settingsOnly, "settings-only", false, "Print the effective settings instead of all values",
		flags.Selection)
	o.output.Value = "yaml"
	o.output.AddFlag(cmd, &report.Values{}, "text")
	return cmd
}

func (o *valuesOptions) run(ctx context.Context, env *cli.Env) error {
	p, err := o.of.open(ctx, env)
	if err != nil {
		return err
	}
	defer closePackage(env, p)
	prepared, err := o.in.prepareAndValidate(ctx, env, p)
	if err != nil {
		return err
	}
	shown := prepared.Values
	if o.settingsOnly {
		shown = prepared.Settings
	}
	if !o.in.showSecrets {
		shown = prepared.Sources.Schemas.Mask(shown)
	}
	return env.PrintResult(o.output, shown, nil)
}

// running prints the values of an application with their origins.
func (o *valuesOptions) running(cmd *cobra.Command, env *cli.Env, name string) error {
	o.ask.secrets = o.in.showSecrets
	if cmd.Flags().Changed("output") {
		o.ask.output = o.output
	}
	client, err := o.ask.client(cmd.Context(), env, name)
	if err != nil {
		return err
	}
	i, err := client.Instance(cmd.Context(), name)
	if err != nil {
		return explainNotLoaded(cmd.Context(), env, name, err)
	}
	if o.settingsOnly {
		return env.PrintResult(o.output, i.Status.Settings, nil)
	}
	all := report.ValuesOf(i)
	return o.ask.print(env, all, func(p printers.Options) error { return packageprinters.PrintValues(all, p) })
}
