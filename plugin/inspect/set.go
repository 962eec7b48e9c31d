package inspect

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// Set gives commands access to records without building manifests.
type Set struct {
	*records.Lookup
	// Records are the selected records. They may not exist.
	Records []state.Address
	Rules   rules.Config
	// Filter selects the entries that Read returns.
	Filter inventory.Filter
	// Logs adds the logs of Pods to a status.
	Logs bool
	// Drift adds the drift of each object to a status, and the last sync of the original tool.
	Drift bool
	// PrefersNamespace selects the context's namespace if Filter.Object matches objects in several.
	PrefersNamespace bool
	// ShowAdded doesn't mask the values of fields that were added by hand.
	ShowAdded bool
	// Unrecorded has the manifests for which Read has found no record.
	Unrecorded []string

	// environment is the value of -e.
	environment string
	// environments maps each manifest to the qualifiers of its records.
	environments map[string][]string
	// installations has names such as web/staging, for records that the manifest's name alone doesn't select.
	installations map[state.Address]string
	// wasRead marks the records that Read has returned. A second Read skips the cache, so a watch sees changes.
	wasRead map[state.Address]bool
	causes  map[state.Key]*foundCause
	changes map[state.Key]foundChange
	survey  survey
	// pod is set if the Filter names a Pod that no record lists.
	pod    *ownedPod
	drifts map[state.Address]*foundDrift
	// keys has a function that returns the hash key of each namespace with records.
	keys map[state.Home]func() ([]byte, error)
	// secretEntries are the entries with secret values by record, also outside the Filter.
	secretEntries map[state.Address][]state.Entry
}

// Scope widens a search for records.
type Scope struct {
	// IgnoresNamespace shows all installations in spite of -n.
	IgnoresNamespace bool
	// HasTeams adds the records in the namespace of -n. With IgnoresNamespace, it adds those of all namespaces.
	HasTeams bool
	// HasObjects says that the caller is going to read the live objects too.
	HasObjects bool
}

// Find finds the records of a source. Without a file or a manifest, it returns all records of
// the cluster.
func Find(ctx context.Context, loader *input.Loader, s input.Source, scope Scope) (*Set, error) {
	s, err := s.SplitNames()
	if err != nil {
		return nil, err
	}
	names, l, err := loader.FindRecorded(s)
	if err != nil && s.Environment == "" {
		names, l, err = loadAsPreview(loader, s, err)
	}
	if err != nil {
		return nil, err
	}
	r, err := newSet(ctx, loader, l)
	if err != nil {
		return nil, err
	}
	if scope.HasObjects {
		r.Client.ReadKindsAhead(ctx)
	}
	namespace := loader.TypedNamespace
	if scope.IgnoresNamespace {
		namespace = ""
	}
	if scope.HasTeams && r.Store.Home == "" {
		return r, r.addManifestsAndTeams(ctx, names, namespace)
	}
	return r, r.addManifests(ctx, names, namespace)
}

// addManifestsAndTeams adds the records in the default namespace of records, and those in teams' namespaces. A
// team often has no access to the default namespace. That is only a note if the team's own records are found.
func (r *Set) addManifestsAndTeams(ctx context.Context, names []string, namespace string) error {
	defaultErr := r.addManifests(ctx, names, namespace)
	if host.IsRefused(ctx, defaultErr) {
		return defaultErr
	}
	teamErr := r.addTeams(ctx, namespace, names)
	if defaultErr == nil {
		return teamErr
	}
	hasTeamRecords := teamErr == nil && slices.ContainsFunc(r.Records, r.IsOfTeam)
	if !hasTeamRecords || !isMissingOrForbidden(defaultErr) {
		return defaultErr
	}
	r.Loader.Note("only the records in teams' namespaces are shown. In namespace %s: %v", r.Store.Home, defaultErr)
	return nil
}

// isMissingOrForbidden reports whether an error only says that the user has no such record.
func isMissingOrForbidden(err error) bool {
	return apierrors.IsForbidden(err) || errors.Is(err, errNoEnvironment)
}

func newSet(ctx context.Context, loader *input.Loader, l *input.Loaded) (*Set, error) {
	k, err := records.NewLookup(ctx, loader, l, 0)
	if err != nil {
		return nil, err
	}
	defaults, err := rules.Defaults()
	return &Set{
		Lookup:        k,
		Rules:         defaults.With(l.File.Tazuna.Spec.Rules),
		environment:   l.Source.Environment,
		environments:  map[string][]string{},
		installations: map[state.Address]string{},
		wasRead:       map[state.Address]bool{},
		changes:       map[state.Key]foundChange{},
		drifts:        map[state.Address]*foundDrift{},
		keys:          map[state.Home]func() ([]byte, error){},
		secretEntries: map[state.Address][]state.Entry{},
	}, err
}

// addManifests adds the records of some manifests. Without names and files, it adds all of the cluster.
func (r *Set) addManifests(ctx context.Context, names []string, namespace string) (err error) {
	coversCluster := len(names) == 0 && r.Loaded.Source.IsEmpty()
	if coversCluster {
		names, err = r.Reader.Manifests(ctx)
	} else if len(names) == 0 {
		err = r.Loaded.NeedRecord()
	}
	if err != nil {
		return err
	}
	r.Reader.ReadAhead(ctx, names, r.environment)
	for _, name := range names {
		found, err := r.findAddresses(ctx, name, namespace)
		if err != nil {
			return err
		}
		// With -e alone, the user asks for the manifests that have this environment.
		filtersByEnvironment := coversCluster && r.environment != ""
		if !filtersByEnvironment || r.isRecorded(found[0]) {
			r.Records = append(r.Records, found...)
		}
	}
	if r.environment != "" && !r.Loaded.File.DescribesProject { // a tazuna.yaml has checked the name
		return r.checkEnvironment()
	}
	return nil
}

// HasRecords reports whether the selected manifests have records, in any namespace.
func (r *Set) HasRecords() bool { return len(r.Records)+len(r.environments) > 0 }

// IsManifestName reports whether an argument with a slash names a record, as web/staging does. If it also names a
// recorded object, as deploy/web may, the object wins.
func (r *Set) IsManifestName(ctx context.Context, word string) bool {
	manifest, qualifier, _ := strings.Cut(word, "/")
	if r.environments[manifest] == nil && !r.Loaded.HasManifest(manifest) {
		return false
	}
	headers, _ := r.Reader.FindHeaders(ctx, manifest, "") // Find has reported the error
	isNamed := func(h state.Header) bool { return h.Qualifier == qualifier || target.FormatName(h) == word }
	if !slices.ContainsFunc(headers, isNamed) && !r.Loaded.Source.Declares(qualifier) {
		return false
	}
	return !slices.ContainsFunc(r.Records, func(at state.Address) bool {
		rec, err := r.ReaderAt(at.Home).Read(ctx, at)
		return err == nil && len(inventory.Filter{Object: word}.Of(ctx, r.Client, rec).Entries) > 0
	})
}

// FailOn returns the values of --fail-on. If flag is nil, they come from the tazuna.yaml.
func (r *Set) FailOn(flag []string) []string { return r.Loaded.FailOn(flag) }

// LoadOrphans prepares the Set for the records of manifests that were removed from the file. It returns
// Records, followed by those records.
func (r *Set) LoadOrphans(ctx context.Context) []state.Address {
	orphans := r.Orphans(ctx)
	var names []string
	for _, at := range orphans {
		names = append(names, at.Manifest)
		r.environments[at.Manifest] = append(r.environments[at.Manifest], at.Qualifier)
	}
	r.Reader.ReadAhead(ctx, names, r.environment)
	return slices.Concat(r.Records, orphans)
}

// Read reads the entries of a record that the Filter selects.
func (r *Set) Read(ctx context.Context, at state.Address) (*state.Record, error) {
	rec, err := r.readWhole(ctx, at)
	if err != nil {
		return nil, err
	}
	return r.Filter.Of(ctx, r.Client, r.withoutOthers(rec)), nil
}

// readWhole reads a record and warns about its unreadable parts.
func (r *Set) readWhole(ctx context.Context, at state.Address) (*state.Record, error) {
	read := r.ReaderAt(at.Home).Read
	if r.wasRead[at] {
		read = r.Store.At(at.Home).Read
	}
	rec, err := read(ctx, at)
	if err != nil {
		return nil, err
	}
	r.wasRead[at] = true
	r.SuggestMigration(rec)
	for _, d := range rec.Damaged {
		r.Loader.Warn("%s", d)
	}
	if !rec.Exists && !slices.Contains(r.Unrecorded, at.Manifest) {
		r.Unrecorded = append(r.Unrecorded, at.Manifest)
	}
	r.secretEntries[at] = slice.Filter(rec.Entries, func(e state.Entry) bool { return inventory.HasHashedValues(e) })
	return rec, nil
}

// IsFilteredOut reports whether the Filter excludes all entries of a record.
func (r *Set) IsFilteredOut(rec *state.Record) bool {
	return (r.Filter.Namespace != "" || r.Filter.Object != "") && len(rec.Entries) == 0
}

// Name returns the value of --manifest that selects a record in a suggested command.
func (r *Set) Name(at state.Address) string { return cmp.Or(r.installations[at], at.Manifest) }

// Flags returns the flags that select the environment and the cluster of a record in that command.
func (r *Set) Flags(at state.Address) string {
	environment := cmp.Or(r.environment, r.ShownEnvironment(at))
	if environment != "" && r.installations[at] == "" {
		return " -e " + host.QuoteArgument(environment) + r.clusterFlagsAt(at)
	}
	return r.clusterFlagsAt(at)
}
