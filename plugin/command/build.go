package command

import (
	"bytes"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
)

type buildOptions struct {
	source      run.Source
	showSecrets bool
}

func newBuild(env *Env) *cobra.Command {
	o := &buildOptions{}
	cmd := &cobra.Command{
		Use:   "build [-f FILE|DIR|-] [-k DIR]",
		Short: "Print the objects that the files stand for",
		Long: `Builds the manifests and prints their objects as YAML. Objects have the namespaces
that their manifests give them; others have none yet. Values of Secrets, and
those from 1Password wherever they are, are masked unless --show-secrets is given.
1Password and other sources of generated Secrets are only asked then.

A cluster is asked only where a chart is rendered: what it serves, and what the
chart looks up. With --offline, or without a context, charts see what Helm takes
for the default.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	addSourceFlags(cmd, &o.source)
	cmd.Flags().String("cluster-name", "", "Accepted for old scripts")
	hideFlags(cmd, "cluster-name")
	cmd.Flags().BoolVar(&o.showSecrets, "show-secrets", false, "Don't mask the values of Secrets")
	return cmd
}

func (o *buildOptions) run(ctx context.Context, env *Env) error {
	client, err := env.clusterForCharts(o.source.Offline)
	if err != nil {
		return err
	}
	objects, err := env.host().Print(ctx, &o.source, client, o.showSecrets)
	if err != nil {
		return err
	}
	var out bytes.Buffer
	for _, body := range objects {
		text, err := object.EncodeYAML(body)
		if err != nil {
			return fmt.Errorf("print %s: %w", object.RefOf(body), err)
		}
		out.WriteString("---\n")
		out.Write(text)
	}
	_, err = env.Out.Write(out.Bytes())
	return err
}

// clusterForCharts returns the client for the selected context. It returns nil if there
// is no context or the command is offline.
func (e *Env) clusterForCharts(offline bool) (*cluster.Client, error) {
	if offline {
		return nil, nil
	}
	loader := e.flags.ToRawKubeConfigLoader()
	raw, err := loader.RawConfig()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	named := func(flag *string) bool { return flag != nil && *flag != "" }
	if raw.CurrentContext == "" && !named(e.flags.Context) && !named(e.flags.APIServer) {
		return nil, nil
	}
	return e.connect()
}
