package command

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// acceptManifestFlag lets --manifest stand for the first argument of a command. The command must call prependManifest.
func acceptManifestFlag(cmd *cobra.Command) {
	flags.For(cmd).StringVar(new(string), "manifest", "", "Name of the manifest, instead of the first argument", flags.Common)
	countManifestAsArgument(cmd)
}

// acceptManifestList is acceptManifestFlag for a command whose first argument may be NAME,NAME.
func acceptManifestList(cmd *cobra.Command) {
	flags.For(cmd).Var(new(manifestNames), "manifest", "Names of the manifests, instead of the first argument", flags.Common)
	countManifestAsArgument(cmd)
}

func countManifestAsArgument(cmd *cobra.Command) {
	check := cmd.Args
	if check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error { return check(cmd, prependManifest(cmd, args)) }
	}
}

// prependManifest returns the arguments with the value of --manifest as the first one.
func prependManifest(cmd *cobra.Command, args []string) []string {
	flag := cmd.Flag("manifest")
	if !flag.Changed {
		return args
	}
	return append([]string{strings.Join(flags.ReadValue(flag), ",")}, args...)
}

// connectAll reads an argument NAME,NAME, and returns the lookup for its environment.
func (o stateOptions) connectAll(ctx context.Context, env *cli.Env, list string) (*records.Lookup, []string, error) {
	names, err := parseManifestNames(list)
	if err != nil {
		return nil, nil, err
	}
	if len(names) == 0 {
		return nil, nil, errors.New("--manifest is empty, which may be an unset variable")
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

// findProjectRecords returns a record for each manifest of the tazuna.yaml. Some may not exist.
func (o stateOptions) findProjectRecords(
	ctx context.Context, env *cli.Env, command string,
) (*records.Lookup, []*state.Record, error) {
	if o.source.IsEmpty() {
		return nil, nil, fmt.Errorf("%s needs the name of a manifest, or a ./%s", command, input.DefaultFile)
	}
	loader := env.Loader()
	o.source.Lenient = true
	names, file, err := loader.FindRecorded(o.source)
	if err != nil {
		return nil, nil, err
	}
	if o.source.Environment == "" && len(file.File.Declared) > 0 {
		return nil, nil, fmt.Errorf("%s needs an environment: use -e with one of %s",
			command, strings.Join(config.Names(file.File.Declared), ", "))
	}
	k, err := records.NewLookup(ctx, loader, file, 0)
	if err != nil {
		return nil, nil, err
	}
	k.ReadAhead(ctx, names)
	var all []*state.Record
	for _, name := range names {
		rec, err := k.FindByName(ctx, name)
		if err != nil {
			return nil, nil, err
		}
		if err := k.CheckProject(ctx, rec); err != nil {
			return nil, nil, err
		}
		all = append(all, rec)
	}
	return k, all, nil
}
