package command

import (
	"bytes"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

type buildOptions struct {
	source input.Source
	print  input.PrintOptions
}

func newBuild(env *cli.Env) *cobra.Command {
	o := &buildOptions{}
	cmd := &cobra.Command{
		Use:     "build [-f FILE|DIR|-] [-k DIR]",
		GroupID: groupLook,
		Short:   "Print the objects built from the files",
		Long: `Builds the manifests and prints their objects as YAML. An object has a namespace only
if its manifest or its environment sets one. Values of Secrets, passwords and the strings in the
settings of Applications are masked unless you use --show-secrets. A masked object gets an
annotation that the API server refuses, so it can't be applied by mistake. Only that flag
makes the command read 1Password and other sources of generated Secrets.

The command reads a cluster only for charts: its APIs and the objects that a chart
looks up. With --offline, or without a context, charts see Helm's defaults.`,
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	options.AddSourceFlags(cmd, &o.source)
	options.AddBuildOverrideFlags(cmd, &o.source)
	flags.For(cmd).BoolVar(&o.print.IncludeHooks, "include-hooks", false,
		"Also print the hooks of charts, after the other objects", flags.Input)
	flags.For(cmd).BoolVar(&o.print.ShowSecrets, "show-secrets", false, "Don't mask the values of Secrets, and passwords outside them", flags.Output)
	options.AcceptManifestArgument(cmd)
	return cmd
}

func (o *buildOptions) run(ctx context.Context, env *cli.Env) error {
	loader := env.Loader()
	objects, err := loader.Print(ctx, o.source, o.print)
	if err != nil {
		return err
	}
	views.PrintRemarks(env, loader.Findings)
	var out bytes.Buffer
	for _, body := range objects {
		text, err := yamlio.Encode(body)
		if err != nil {
			return fmt.Errorf("print %s: %w", object.RefOf(body), err)
		}
		out.WriteString("---\n")
		out.Write(text)
	}
	_, err = env.Out.Write(out.Bytes())
	return err
}
