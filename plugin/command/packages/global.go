package packages

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

func newGlobal(env *cli.Env) *cobra.Command {
	o := &askOptions{}
	dump := &cobra.Command{
		Use:   "dump",
		Short: "Show the values that all packages share",
		Long: `Shows the values that templates see as .Platform. On Deckhouse, it shows the global values.

To override the defaults, create the ConfigMap platform in tazuna-system with the key
platform.yaml:

  applications:
    publicDomainTemplate: "%s-%s.example.com"  # instance, namespace
    ingressClass: nginx
    https:
      mode: CertManager
      certManager: {clusterIssuerName: letsencrypt}
  discovery: {clusterDomain: cluster.local}

A change runs every application. While the ConfigMap is invalid, nothing is applied.
.Platform also has discovery.kubernetesVersion, deckhouseVersion and deckhouseEdition.`,
		Example: fmt.Sprintf("  %s packages global dump", env.Name),
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := o.client(cmd.Context(), env, "")
			if err != nil {
				return err
			}
			g, err := client.Global(cmd.Context())
			if err != nil {
				return err
			}
			return o.print(env, g, nil)
		},
	}
	o.addFlags(dump, map[string]any{})
	cmd := &cobra.Command{
		Use:   "global",
		Short: "Inspect the values of the platform",
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(dump)
	return cmd
}
