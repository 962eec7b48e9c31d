package command

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// recordOptions select records, and the entries of one namespace.
type recordOptions struct {
	source        input.Source
	from          recordSource
	allNamespaces bool
	// isOverview covers the whole project, and lets -n and -A find the records in teams' namespaces.
	isOverview bool
	// namesObject is set if -n is the namespace of an argument KIND/NAME.
	namesObject bool
	// readsObjects is inspect.Scope.HasObjects.
	readsObjects bool
	// readsHistories is inspect.Scope.HasOnlyHistories.
	readsHistories bool
}

func (o *recordOptions) addFlags(cmd *cobra.Command) {
	addRecordFlags(cmd, &o.source)
	addAllNamespaces(cmd, &o.allNamespaces)
}

func addAllNamespaces(cmd *cobra.Command, all *bool) {
	flags.For(cmd).BoolVarP(all, "all-namespaces", "A", false,
		"Show the objects of all namespaces, even with -n. This is the default without -n", flags.Selection)
}

func (o *recordOptions) find(ctx context.Context, env *cli.Env) (*inspect.Set, error) {
	return o.findWith(ctx, env.Loader())
}

func (o *recordOptions) findWith(ctx context.Context, loader *input.Loader) (*inspect.Set, error) {
	scope := inspect.Scope{
		IgnoresNamespace: o.allNamespaces,
		HasTeams:         o.isOverview && (o.allNamespaces || loader.TypedNamespace != ""),
		HasWholeProject:  o.isOverview,
		FiltersObjects:   o.namesObject || (len(o.source.Manifests) == 0 && !o.readsHistories),
		HasOnlyHistories: o.readsHistories,
		HasObjects:       o.readsObjects,
	}
	if o.from == sourceHelm {
		scope.FiltersObjects = o.namesObject // otherwise -n selects releases, as for Helm
		return inspect.FindInHelm(ctx, loader, o.source.Manifests, scope)
	}
	return inspect.Find(ctx, loader, o.source, scope)
}

// findWithObject is find for a command with the argument A/B. That is KIND/NAME, unless only a manifest
// has this name. It returns the object, or "" for a manifest.
func (o *recordOptions) findWithObject(ctx context.Context, env *cli.Env, word string) (*inspect.Set, string, error) {
	o.namesObject = word != ""
	_, qualifier, hasQualifier := strings.Cut(word, "/")
	isAmbiguous := hasQualifier && len(o.source.Manifests) == 0
	if isAmbiguous && o.from == sourceHelm && inspect.IsHelmRelease(ctx, env.Loader(), word) {
		o.source.Manifests = []string{word}
		return o.findWithObject(ctx, env, "")
	}
	if !isAmbiguous || o.from == sourceHelm {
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
		o.namesObject = false
		set, err = o.find(ctx, env)
		return set, "", err
	}
	for _, n := range notices {
		notify(n)
	}
	return set, word, err
}

// coverage says what a result lacks.
type coverage struct {
	// leftOut counts the objects that -n has filtered out.
	leftOut int
	// hasGap is set if the result lacks a named manifest, or has no record at all. A check then doesn't pass.
	hasGap bool
}

// reportCoverage explains what a result with a number of records lacks.
func reportCoverage(ctx context.Context, env *cli.Env, set *inspect.Set, shown int) coverage {
	missing := set.CheckNamed(ctx)
	for _, err := range missing {
		env.Warn(err.Error() + ".")
	}
	leftOut := set.CountLeftOut(ctx)
	selectsNothing := shown == 0 || set.IsEmpty()
	switch {
	case leftOut > 0:
		env.Note("note: -n %s leaves out %s. Use -A for all namespaces, or name a manifest",
			set.Filter.Namespace, wording.Count(leftOut, "recorded object"))
	case selectsNothing && len(missing) == 0:
		noteNoRecords(ctx, env, set)
	}
	return coverage{leftOut: leftOut, hasGap: len(missing) > 0 || selectsNothing}
}

// noteNoRecords explains an empty result.
func noteNoRecords(ctx context.Context, env *cli.Env, set *inspect.Set) {
	namespace := set.Filter.Namespace
	if namespace != "" && set.HasRecords() {
		env.Note("No recorded objects in namespace %s. Use -A for all namespaces.", namespace)
		return
	}
	env.Note("%s", set.DescribeEmpty(ctx))
}

// stateOptions select the records of the commands that name a manifest as an argument.
type stateOptions struct {
	source input.Source
	// ignoresNamespace is set by -A.
	ignoresNamespace bool
}

func addEnvironmentFlag(cmd *cobra.Command, s *input.Source) {
	flags.For(cmd).VarP(environmentValue{s}, "environment", "e",
		"Environment of the record. With a ./tazuna.yaml, it also selects the context and namespace", flags.Common)
}

// connect returns the lookup for the environment and the tazuna.yaml of the directory. Without -e, a name
// MANIFEST/ENVIRONMENT selects the context too. The name may be empty.
func (o stateOptions) connect(ctx context.Context, env *cli.Env, name string) (*records.Lookup, error) {
	_, qualifier, _ := strings.Cut(name, "/")
	if o.source.Environment == "" && o.source.Declares(qualifier) {
		o.source.Environment = qualifier
	}
	loader := env.Loader()
	if o.ignoresNamespace {
		loader.TypedNamespace = ""
	}
	l, err := loader.LoadForState(o.source)
	if err != nil {
		return nil, err
	}
	return records.NewLookup(ctx, loader, l, 0)
}

// findExisting returns the record that an argument names, and fails if it doesn't exist.
func (o stateOptions) findExisting(
	ctx context.Context, env *cli.Env, word string,
) (*records.Lookup, *state.Record, error) {
	k, err := o.connect(ctx, env, word)
	if err != nil {
		return nil, nil, err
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

const recordNamespaceFlag = "record-namespace"

// addRecordNamespaceFlag adds the flag of a command that uses records.
func addRecordNamespaceFlag(cmd *cobra.Command, env *cli.Env) {
	flags.For(cmd).StringVar(&env.RecordNamespace, recordNamespaceFlag, "",
		"Keep the record in this namespace, with its objects (default $TAZUNA_RECORD_NAMESPACE, spec.recordNamespace or tazuna)",
		flags.Input, flags.NotInHelmDiff, flags.SavedInNewerPlans, flags.NotInUndo, flags.NotWithHelm)
}
