package command

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func newStateWhich(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "which KIND/NAME",
		Short: "Print the manifest that records an object or its owner",
		Long: `Prints the name of the manifest that records an object. For an object that a controller
created, such as a Pod, it follows the owners. It reads all records and no files.

Exit codes: 0, or 1 if no manifest records the object.`,
		Example: fmt.Sprintf("  %s state which pod/web-5d8f7c9b6-x2k4q -n shop", env.Name),
		Args:    wantArgs(cobra.ExactArgs(1)),
		RunE:    func(cmd *cobra.Command, args []string) error { return stateWhich(cmd.Context(), env, args[0]) },
	}
}

func stateWhich(ctx context.Context, env *cli.Env, word string) error {
	if kind, name, _ := strings.Cut(word, "/"); kind == "" || name == "" {
		return fmt.Errorf("wanted KIND/NAME, found %q", word)
	}
	client, err := env.Connect()
	if err != nil {
		return err
	}
	manifests, chain, err := records.Which(ctx, client, env.Host().Store(client), word)
	if err != nil {
		return err
	}
	if len(chain) > 1 {
		env.Note("%s belongs to %s.", chain[0], chain[len(chain)-1])
	}
	_, err = fmt.Fprintln(env.Out, printers.Message(strings.Join(manifests, "\n")))
	return printers.IgnoreClosed(err)
}
