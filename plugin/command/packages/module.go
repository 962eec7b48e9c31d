package packages

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/install/module"
)

func newModule(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "module",
		Short: "Declare modules that packages can use",
		Long: `Without Deckhouse, a module only declares that a component is available in a version.
Applications that require a module are installed when you enable it, and suspended when
you disable it. "kubectl get modules.deckhouse.io" lists the modules.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newModuleEnable(env), newModuleDisable(env))
	return cmd
}

func newModuleEnable(env *cli.Env) *cobra.Command {
	version := ""
	cmd := &cobra.Command{
		Use:   "enable NAME",
		Short: "Mark a module available",
		Args:  oneArg("NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if version != "" && !bundle.IsVersion(version) {
				return fmt.Errorf("--version: wanted a version such as v1.2.3, found %q", version)
			}
			return withModules(cmd.Context(), env, func(ctx context.Context, m *module.Modules) error {
				if err := m.Enable(ctx, args[0], version); err != nil {
					return err
				}
				fmt.Fprintf(env.Out, "module.deckhouse.io/%s enabled\n", args[0])
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&version, "version", "", "Module version, such as v1.2.3. Without it, no version constraint is met")
	return cmd
}

func newModuleDisable(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "disable NAME",
		Short: "Mark a module unavailable",
		Long: `Marks a module unavailable. Applications that require it are uninstalled and stay
Suspended. Their volumes are deleted too, unless helm.sh/resource-policy keeps them.`,
		Args: oneArg("NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return withModules(cmd.Context(), env, func(ctx context.Context, m *module.Modules) error {
				found, err := m.Disable(ctx, args[0])
				if err != nil {
					return err
				}
				text := "disabled"
				if !found {
					text = "disabled (was not enabled)"
				}
				fmt.Fprintf(env.Out, "module.deckhouse.io/%s %s\n", args[0], text)
				return nil
			})
		},
	}
}

func withModules(ctx context.Context, env *cli.Env, do func(context.Context, *module.Modules) error) error {
	client, err := env.Connect()
	if err != nil {
		return err
	}
	return do(ctx, &module.Modules{Cluster: client})
}
