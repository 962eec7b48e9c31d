package command

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// acceptManifestList is acceptManifestFlag for a command whose first argument may be NAME,NAME.
func acceptManifestList(cmd *cobra.Command) {
	names := cmd.Flags().StringSlice("manifest", nil, "Names of the manifests, instead of the first argument")
	prependManifest(cmd, func() string { return strings.Join(*names, ",") })
}

// connectAll reads an argument NAME,NAME, and returns the lookup for its environment.
func (o stateOptions) connectAll(ctx context.Context, env *cli.Env, list string) (*records.Lookup, []string, error) {
	names := sets.List(sets.New(strings.Split(list, ",")...))
	if slices.Contains(names, "") {
		return nil, nil, errors.New("the name of a manifest is empty, which may be an unset variable")
	}
	if _, err := (input.Source{Manifests: names}).SplitNames(); err != nil {
		return nil, nil, err
	}
	k, err := o.connect(ctx, env, names[0])
	return k, names, err
}

// findAllExisting is findExisting for an argument NAME,NAME.
func (o stateOptions) findAllExisting(
	ctx context.Context, env *cli.Env, list string,
) (*records.Lookup, []*state.Record, error) {
	k, names, err := o.connectAll(ctx, env, list)
	if err != nil {
		return nil, nil, err
	}
	var all []*state.Record
	for _, name := range names {
		rec, err := findExistingRecord(ctx, k, name)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, rec)
	}
	return k, all, nil
}
