package packages

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
)

// newAsk creates the command that other commands run in the container of a controller
// (remote.AskCommand). It is hidden, because users don't call it.
func newAsk(env *cli.Env) *cobra.Command {
	o := &askOptions{}
	cmd := &cobra.Command{
		Use:    "ask",
		Short:  "Forward a request to the local controller, and print its response",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE:   func(cmd *cobra.Command, _ []string) error { return o.bridge(cmd.Context(), env) },
	}
	o.addSocketFlag(cmd)
	return cmd
}

// bridge forwards a request to the socket and prints the response. It only fails if the
// controller can't be reached. An error in the controller's response is part of the
// output.
func (o *askOptions) bridge(ctx context.Context, env *cli.Env) error {
	path, query, err := remote.ReadQuestion(env.In)
	if err != nil {
		return err
	}
	socket := o.socket
	if socket == "" {
		socket, err = socketPath(ctx, env)
		if err != nil {
			return err
		}
	}
	status, body, err := debug.Socket{Path: socket}.Get(ctx, path, query)
	if err != nil {
		return err
	}
	return remote.WriteAnswer(env.Out, status, body)
}
