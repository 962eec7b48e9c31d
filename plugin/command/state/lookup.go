package state

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Selection selects the records of the commands that name a manifest as an argument.
type Selection struct {
	Source input.Source
	// ignoresNamespace is set by -A.
	ignoresNamespace bool
	// onlyReads is set for a command that writes nothing.
	onlyReads bool
}

// Connect returns the lookup for the environment and the tazuna.yaml of the directory. Without -e, a name
// MANIFEST/ENVIRONMENT selects the context too. The name may be empty.
func (o Selection) Connect(ctx context.Context, env *cli.Env, name string) (*records.Lookup, error) {
	_, qualifier, _ := strings.Cut(name, "/")
	if o.Source.Environment == "" && o.Source.Declares(qualifier) {
		o.Source.Environment = qualifier
	}
	loader := env.Loader()
	if o.ignoresNamespace {
		loader.TypedNamespace = ""
	}
	l, err := loader.LoadForState(o.Source)
	if err != nil {
		return nil, err
	}
	return records.NewLookup(ctx, loader, l, 0)
}

// runInEach runs a command in each environment of --environments, or once without that flag.
func (o Selection) runInEach(
	ctx context.Context, env *cli.Env, several environments.Options, run func(Selection, *cli.Env) error,
) error {
	if !several.IsSet() {
		return run(o, env)
	}
	return environments.RunInTurn(ctx, env, several.Names, func(env *cli.Env, name string) error {
		own := o
		own.Source.Environment = name
		return run(own, env)
	})
}

// findExisting returns the record that an argument names, and fails if it doesn't exist.
func (o Selection) findExisting(
	ctx context.Context, env *cli.Env, word string,
) (*records.Lookup, *state.Record, error) {
	k, err := o.Connect(ctx, env, word)
	if err != nil {
		return nil, nil, err
	}
	if o.onlyReads {
		k.FollowToRead(ctx, []string{word})
	} else {
		k.FollowToWrite(ctx, targeting.Single, []string{word})
	}
	rec, err := findExistingRecord(ctx, k, word)
	return k, rec, err
}

func findExistingRecord(ctx context.Context, k *records.Lookup, word string) (*state.Record, error) {
	rec, err := k.FindByName(ctx, word)
	if err != nil {
		return rec, err
	}
	if rec.Exists {
		return rec, nil
	}
	if err := k.RefuseIfElsewhere(ctx, rec, ""); err != nil {
		return rec, err
	}
	return rec, fmt.Errorf("%s: use `state list` to see all records%s", records.DescribeMissing(rec), k.SuggestHelm(ctx, rec.Manifest))
}

// connectAll reads an argument NAME,NAME, and returns the lookup for its environment.
func (o Selection) connectAll(ctx context.Context, env *cli.Env, list string) (*records.Lookup, []string, error) {
	names, err := options.ParseManifestNames(list)
	if err != nil {
		return nil, nil, err
	}
	if len(names) == 0 {
		return nil, nil, errors.New("--manifest is empty, which may be an unset variable")
	}
	if _, err := (input.Source{Manifests: names}).SplitNames(); err != nil {
		return nil, nil, err
	}
	k, err := o.Connect(ctx, env, names[0])
	if err != nil {
		return nil, nil, err
	}
	readRecordsAhead(ctx, k, names)
	k.FollowToWrite(ctx, targeting.Single, names)
	return k, names, nil
}

// readRecordsAhead reads the records of several words NAME or NAME/QUALIFIER side by side.
func readRecordsAhead(ctx context.Context, k *records.Lookup, words []string) {
	var manifests []string
	for _, word := range words {
		manifest, _, _ := strings.Cut(word, "/")
		manifests = append(manifests, manifest)
	}
	if len(manifests) > 1 {
		k.ReadAhead(ctx, manifests)
	}
}

// findAllExisting is findExisting for an argument NAME,NAME.
func (o Selection) findAllExisting(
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
func (o Selection) findProjectRecords(
	ctx context.Context, env *cli.Env, command string,
) (*records.Lookup, []*state.Record, error) {
	if o.Source.IsEmpty() {
		return nil, nil, fmt.Errorf("%s needs the name of a manifest, or a ./%s", command, input.DefaultFile)
	}
	loader := env.Loader()
	o.Source.Lenient = true
	names, file, err := loader.FindRecorded(o.Source)
	if err != nil {
		return nil, nil, err
	}
	if o.Source.Environment == "" && len(file.File.Declared) > 0 {
		return nil, nil, fmt.Errorf("%s needs an environment: use --environments, or -e with one of %s",
			command, strings.Join(config.Names(file.File.Declared), ", "))
	}
	k, err := records.NewLookup(ctx, loader, file, 0)
	if err != nil {
		return nil, nil, err
	}
	k.ReadAhead(ctx, names)
	k.FollowToWrite(ctx, targeting.Single, names)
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
