package command

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// recordOptions select records, and the entries of one namespace.
type recordOptions struct {
	source        input.Source
	allNamespaces bool
	// findsTeams lets -n and -A find the records in teams' namespaces.
	findsTeams bool
	// readsObjects is inspect.Scope.HasObjects.
	readsObjects bool
}

func (o *recordOptions) addFlags(cmd *cobra.Command) {
	addRecordFlags(cmd, &o.source)
	addAllNamespaces(cmd, &o.allNamespaces)
}

func addAllNamespaces(cmd *cobra.Command, all *bool) {
	cmd.Flags().BoolVarP(all, "all-namespaces", "A", false,
		"Show the objects of all namespaces, even with -n. This is the default without -n")
}

func (o *recordOptions) find(ctx context.Context, env *cli.Env) (*inspect.Set, error) {
	return o.findWith(ctx, env.Loader())
}

func (o *recordOptions) findWith(ctx context.Context, loader *input.Loader) (*inspect.Set, error) {
	scope := inspect.Scope{
		IgnoresNamespace: o.allNamespaces,
		HasTeams:         o.findsTeams && (o.allNamespaces || loader.TypedNamespace != ""),
	}
	scope.HasObjects = o.readsObjects
	set, err := inspect.Find(ctx, loader, o.source, scope)
	if err == nil && !o.allNamespaces {
		set.Filter.Namespace = loader.TypedNamespace
	}
	return set, err
}

// findWithObject is find for a command with the argument A/B. That is KIND/NAME, unless only a manifest
// has this name. It returns the object, or "" for a manifest.
func (o *recordOptions) findWithObject(ctx context.Context, env *cli.Env, word string) (*inspect.Set, string, error) {
	_, qualifier, hasQualifier := strings.Cut(word, "/")
	if !hasQualifier || len(o.source.Manifests) > 0 {
		set, err := o.find(ctx, env)
		return set, word, err
	}
	loader := env.Loader()
	notify := loader.Notify
	var notices []host.Notice
	loader.Notify = func(n host.Notice) { notices = append(notices, n) }
	set, err := o.findWith(ctx, loader)
	loader.Notify = notify
	// Without its environment, a file may not load, or may refuse the context.
	if (err == nil && set.IsManifestName(ctx, word)) || (err != nil && o.source.Declares(qualifier)) {
		o.source.Manifests = []string{word}
		set, err = o.find(ctx, env)
		return set, "", err
	}
	for _, n := range notices {
		notify(n)
	}
	return set, word, err
}

// isChangesView reads --view of a command that only has the views changes and text.
func isChangesView(env *cli.Env, view string) (bool, error) {
	if view != "" && view != viewChanges && view != viewText {
		return false, fmt.Errorf("--view: wanted %s or %s, found %q", viewChanges, viewText, view)
	}
	return view == viewChanges || (view == "" && cli.IsTerminal(env.Out)), nil
}

// warnAboutUnrecorded warns about each name of --manifest that has no record, and reports whether
// there is one. Such a name is often mistyped, so it must not pass as ready or free of drift.
func (o *recordOptions) warnAboutUnrecorded(env *cli.Env, set *inspect.Set) (found bool) {
	for _, name := range set.Unrecorded {
		if o.source.Names(name) {
			env.Warn(fmt.Sprintf("manifest %s has no record. `%s state list` shows the recorded manifests.",
				name, env.Name))
			found = true
		}
	}
	return found
}

// noteNoRecords explains an empty result.
func noteNoRecords(env *cli.Env, set *inspect.Set) {
	namespace := set.Filter.Namespace
	if namespace != "" && set.HasRecords() {
		env.Note("No recorded objects in namespace %s. Use -A for all namespaces.", namespace)
		return
	}
	env.Note("No records in context %q. `%s apply` creates one.", set.Client.Context().Context, env.Name)
}

// stateOptions select the records of the commands that name a manifest as an argument.
type stateOptions struct{ source input.Source }

func addEnvironmentFlag(cmd *cobra.Command, s *input.Source) {
	cmd.Flags().VarP(environmentValue{s}, "environment", "e",
		"Environment of the record. With a ./tazuna.yaml, it also selects the context and namespace")
}

// connect returns the lookup for the environment and the tazuna.yaml of the directory. Without -e, a name
// MANIFEST/ENVIRONMENT selects the context too. The name may be empty.
func (o stateOptions) connect(ctx context.Context, env *cli.Env, name string) (*records.Lookup, error) {
	_, qualifier, _ := strings.Cut(name, "/")
	if o.source.Environment == "" && o.source.Declares(qualifier) {
		o.source.Environment = qualifier
	}
	loader := env.Loader()
	l, err := loader.LoadForState(o.source)
	if err != nil {
		return nil, err
	}
	return records.NewLookup(ctx, loader, l, 0)
}

// findExisting returns the record that an argument names, and fails if it doesn't exist.
func (o stateOptions) findExisting(
	ctx context.Context, env *cli.Env, use target.Use, word string,
) (*records.Lookup, *state.Record, error) {
	k, err := o.connect(ctx, env, word)
	if err != nil {
		return nil, nil, err
	}
	rec, err := k.FindByName(ctx, use, word)
	if err != nil {
		return k, rec, err
	}
	if rec.Exists {
		return k, rec, nil
	}
	if err := k.RefuseIfElsewhere(ctx, rec, ""); err != nil {
		return k, rec, err
	}
	return k, rec, explainMissing(rec)
}

func explainMissing(rec *state.Record) error {
	return fmt.Errorf("%s: use `state list` to see all records", records.DescribeMissing(rec))
}

const recordNamespaceFlag = "record-namespace"

// addRecordNamespaceFlag adds the flag of a command that uses records.
func addRecordNamespaceFlag(cmd *cobra.Command, env *cli.Env) {
	cmd.Flags().StringVar(&env.RecordNamespace, recordNamespaceFlag, "",
		"Keep the record in this namespace, with its objects (default $TAZUNA_RECORD_NAMESPACE, spec.recordNamespace or tazuna)")
}
