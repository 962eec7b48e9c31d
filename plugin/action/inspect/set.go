package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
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
	// OmitsLogTail reduces each log to the message of its error.
	OmitsLogTail bool
	// Drift adds the drift of each object to a status, and the last sync of the original tool.
	Drift bool
	// PrefersNamespace selects the context's namespace if Filter.Object matches objects in several.
	PrefersNamespace bool
	// ShowAdded doesn't mask the values of fields that were added by hand.
	ShowAdded bool

	scope  Scope
	source Source
	// isOfHelm is set by FindInHelm. gaps has its releases that are missing or can't be read.
	isOfHelm bool
	gaps     []error
	// hasNames is set if the user has named the manifests or releases.
	hasNames bool
	// environment is the value of -e. namespace is that of -n, unless the scope ignores it.
	environment, namespace string
	// unrecorded has the addresses at which Read has found no record.
	unrecorded sets.Set[state.Address]
	// skipped has the installations without an object in the namespace of the Filter.
	skipped []state.Address
	// environments maps each manifest to the qualifiers of its records.
	environments map[string][]string
	targets      map[state.Address]targeting.Target
	// lastRead has the records that were read, without the Filter. A second Read skips the cache, so a watch sees changes.
	lastRead      map[state.Address]*state.Record
	causes        map[state.Key]*foundCause
	changes       map[state.Key]foundChange
	warningsCache warningsCache
	// pasts and differences save the reads of a watch.
	pasts       map[state.Address]foundPast
	differences map[state.Key]foundDifferences
	histories   historyCache
	// isFollowing is set if the status is repeated every few seconds.
	isFollowing bool
	// pod is set if the Filter names a Pod that no record lists.
	pod      *ownedPod
	drifts   map[state.Address]cachedDrift
	driftsMu sync.Mutex
	judged   map[state.Address][]judgedObject
	judgedMu sync.Mutex
}

// Scope widens a search for records.
type Scope struct {
	// IgnoresNamespace shows all installations in spite of -n.
	IgnoresNamespace bool
	// HasTeams adds the records in the namespace of -n. With IgnoresNamespace, it adds those of all namespaces.
	HasTeams bool
	// HasWholeProject adds the project's records in other namespaces, and those of removed manifests.
	HasWholeProject bool
	// FiltersObjects lets -n select objects. Otherwise it selects records with all their objects.
	FiltersObjects bool
	// HasObjects says that the caller is going to read the live objects too.
	HasObjects bool
	// HasOnlyHistories says that the caller needs no current record.
	HasOnlyHistories bool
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
	r.scope = scope
	if !scope.IgnoresNamespace {
		r.namespace = loader.TypedNamespace
	}
	if scope.FiltersObjects {
		r.Filter.Namespace = r.namespace
	}
	if r.namespace != "" && len(names) > 0 {
		r.Reader.ListAhead(ctx)
		r.ReadAhead(ctx, names)
		r.FollowToRead(ctx, names)
	}
	hasTeams := scope.HasTeams || (r.namespace != "" && len(names) == 0)
	if hasTeams && r.Store.RecordNamespace == "" {
		return r, r.addManifestsAndTeams(ctx, names)
	}
	if err := r.addManifests(ctx, names); err != nil {
		return nil, err
	}
	if scope.HasWholeProject && r.coversProject() {
		return r, r.addDeclaredNamespaces(ctx, names)
	}
	return r, nil
}

// addManifestsAndTeams adds the records in the default namespace of records, and those in teams' namespaces. A
// team often has no access to the default namespace. That is only a note if the team's own records are found.
func (r *Set) addManifestsAndTeams(ctx context.Context, names []string) error {
	defaultErr := r.addManifests(ctx, names)
	if host.IsRefused(ctx, defaultErr) {
		return defaultErr
	}
	teamErr := r.addTeams(ctx, names)
	if defaultErr == nil {
		return teamErr
	}
	hasTeamRecords := teamErr == nil && slices.ContainsFunc(r.Records, r.IsOfTeam)
	if !hasTeamRecords || !isMissingOrForbidden(defaultErr) {
		return defaultErr
	}
	r.Loader.Note("only the records in teams' namespaces are shown. In namespace %s: %v", r.Store.RecordNamespace, defaultErr)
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
	r := &Set{
		Lookup:       k,
		Rules:        defaults.With(l.File.Tazuna.Spec.Rules),
		hasNames:     len(l.Source.Manifests) > 0,
		environment:  l.Source.Environment,
		environments: map[string][]string{},
		targets:      map[state.Address]targeting.Target{},
		unrecorded:   sets.New[state.Address](),
		lastRead:     map[state.Address]*state.Record{},
		changes:      map[state.Key]foundChange{},
		pasts:        map[state.Address]foundPast{},
		differences:  map[state.Key]foundDifferences{},
		drifts:       map[state.Address]cachedDrift{},
		judged:       map[state.Address][]judgedObject{},
	}
	r.source = &ownRecords{Lookup: k, readRecord: r.readWhole, histories: &r.histories}
	return r, err
}

// addManifests adds the records of some manifests. Without names and files, it adds all of the cluster.
func (r *Set) addManifests(ctx context.Context, names []string) (err error) {
	coversCluster := len(names) == 0 && r.Loaded.Source.IsEmpty()
	if coversCluster {
		names, err = r.Reader.Manifests(ctx)
	} else if len(names) == 0 {
		err = r.Loaded.NeedRecord()
	}
	if err != nil {
		return err
	}
	r.Reader.ListAhead(ctx)
	r.Reader.ReadAhead(ctx, names, r.environment)
	for _, name := range names {
		found, err := r.findAddresses(ctx, name)
		if err != nil {
			return err
		}
		if err := r.checkOnlyEnvironment(ctx, found); err != nil {
			return err
		}
		// With -e alone, the user asks for the manifests that have this environment.
		if coversCluster && r.environment != "" {
			found = slice.Filter(found, r.isRecorded)
		}
		r.Records = append(r.Records, found...)
	}
	if r.coversProject() {
		return r.addRestOfProject(ctx)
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
	q := r.ParseRequest(targeting.Show, word)
	q.Namespace = ""
	found, err := r.FindRecorded(ctx, q)
	isRecorded := err == nil && len(found) > 0
	if !isRecorded && !r.Loaded.Source.Declares(qualifier) {
		return false
	}
	return !slices.ContainsFunc(r.Records, func(at state.Address) bool {
		rec, err := r.ReaderAt(at.RecordNamespace).Read(ctx, at)
		return err == nil && len(inventory.Filter{Object: word}.Of(ctx, r.Client, rec).Entries) > 0
	})
}

// FailOn returns the values of --fail-on. They include those of the tazuna.yaml.
func (r *Set) FailOn(flag failon.List) failon.List { return r.Loaded.FailOn(flag) }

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
	for _, at := range orphans {
		r.targets[at] = r.Describe(ctx, at)
	}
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
	read := r.source.Read
	if r.lastRead[at] != nil {
		read = r.source.ReadAgain
	}
	rec, err := read(ctx, at)
	if err != nil {
		return nil, err
	}
	if !rec.Exists && r.IsOfOtherProject(rec.Header()) && !r.unrecorded.Has(at) {
		r.Loader.Warn("the record of manifest %s belongs to project %s, so project %s has none", at, rec.Project, r.Loaded.Project())
	}
	r.lastRead[at] = rec
	r.SuggestMigration(ctx, rec)
	for _, d := range rec.Damaged {
		r.Loader.Warn("%s", d)
	}
	if !rec.Exists {
		r.unrecorded.Insert(at)
	}
	return rec, nil
}

// IsFilteredOut reports whether the Filter excludes all entries of a record.
func (r *Set) IsFilteredOut(rec *state.Record) bool {
	return (r.Filter.Namespace != "" || r.Filter.Object != "") && len(rec.Entries) == 0
}

// Target returns the target that has selected a record.
func (r *Set) Target(at state.Address) targeting.Target { return r.targets[at] }

// Secrets returns the secret values that the source has for the records that were read.
func (r *Set) Secrets() *mask.Secrets { return r.source.Secrets(r.Records...) }

// ChooseOne returns the record that a command for one record means, if all Records have one name.
func (r *Set) ChooseOne(ctx context.Context) (state.Address, error) {
	if r.isOfHelm {
		return state.Address{}, fmt.Errorf("several namespaces have this release: name one of %s", wording.List(r.Records, maxNamespaces))
	}
	rec, err := r.FindByName(ctx, r.Records[0].Manifest)
	if err != nil {
		return state.Address{}, err
	}
	return rec.Address(), nil
}
