package state

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func newWhich(env *cli.Env) *cobra.Command {
	var o Selection
	cmd := &cobra.Command{
		Use:   "which KIND/NAME",
		Short: "Print the manifest that records an object or its owner",
		Long: `Prints the name of the manifest that records an object. For an object that a controller
created, such as a Pod, it follows the owners. It reads all records and builds no files.

Exit codes: 0, or 1 if no manifest records the object.`,
		Example: fmt.Sprintf("  %s state which pod/web-5d8f7c9b6-x2k4q -n shop", env.Name),
		Args:    options.WantArgs(cobra.ExactArgs(1)),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.which(cmd.Context(), env, args[0]) },
	}
	options.AddEnvironmentFlag(cmd, &o.Source)
	options.AddRecordNamespaceFlag(cmd, env)
	return cmd
}

func (o Selection) which(ctx context.Context, env *cli.Env, word string) error {
	kind, name, _ := strings.Cut(word, "/")
	if kind == "" || name == "" {
		return fmt.Errorf("wanted KIND/NAME, found %q", word)
	}
	var k *records.Lookup
	var err error
	if o.Source.Environment == "" { // it searches all records, whatever the directory has
		k, err = records.NewLookup(ctx, env.Loader(), input.Source{}.WithoutFiles(), 0)
	} else {
		k, err = o.Connect(ctx, env, "")
	}
	if err != nil {
		return err
	}
	found, chain, err := inspect.Which(ctx, k, word)
	if err != nil && k.FollowToSearch(ctx) {
		found, chain, err = inspect.Which(ctx, k, word)
	}
	if err != nil {
		return err
	}
	if len(chain) > 1 {
		env.Note("%s belongs to %s.", chain[0], chain[len(chain)-1])
	}
	var manifests []string
	for _, at := range found {
		manifests = append(manifests, at.Manifest)
		if at.Qualifier != o.Source.Environment {
			env.Note("Its record is %s.", at)
		}
	}
	_, err = fmt.Fprintln(env.Text(), strings.Join(slices.Compact(manifests), "\n"))
	return printers.IgnoreClosed(err)
}
