package records

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Set gives commands access to records without building manifests.
type Set struct {
	*Lookup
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

	host   *input.Loader
	loaded *input.Loaded
	// environment is the value of -e, and environments has those of each manifest's records.
	environment  string
	environments map[string][]string
	// wasRead has the records that Read has returned. It reads them from the cluster again.
	wasRead map[state.Address]bool
	causes  map[state.Key]*foundCause
	drifts  map[state.Address]*foundDrift
	// key and keyErr are the result of hashKey.
	key    []byte
	keyErr error
	// secretEntries are the entries with secret values by record, also outside the Filter.
	secretEntries map[state.Address][]state.Entry
}

// Find finds the records of a source. Without a file or a manifest, it returns all records of
// the cluster.
func Find(ctx context.Context, h *input.Loader, s input.Source) (*Set, error) {
	names, l, err := h.FindRecorded(s)
	if err != nil && s.Environment == "" {
		names, l, err = loadAsPreview(h, s, err)
	}
	if err != nil {
		return nil, err
	}
	return FindNamed(ctx, h, l, s, names)
}

// FindNamed is Find for a source that is loaded.
func FindNamed(ctx context.Context, h *input.Loader, l *input.Loaded, s input.Source, names []string) (_ *Set, err error) {
	r := &Set{
		host: h, loaded: l, environment: s.Environment, environments: map[string][]string{}, wasRead: map[state.Address]bool{},
		drifts: map[state.Address]*foundDrift{}, secretEntries: map[state.Address][]state.Entry{},
	}
	if r.Lookup, err = NewLookup(ctx, h, l, 0); err != nil {
		return nil, err
	}
	coversCluster := len(names) == 0 && s.IsEmpty()
	switch r.Rules, err = rules.Defaults(); {
	case err != nil:
	case l.File.DescribesProject:
		r.Rules = r.Rules.With(l.File.Tazuna.Spec.Rules)
	case coversCluster:
		names, err = r.Reader.Manifests(ctx)
	case len(names) == 0:
		err = l.NeedRecord()
	}
	if err != nil {
		return nil, err
	}
	r.Reader.ReadAhead(ctx, names, s.Environment)
	for _, name := range names {
		found, err := r.findAddresses(ctx, name)
		if err != nil {
			return nil, err
		}
		if !coversCluster || s.Environment == "" || r.isRecorded(found[0]) {
			r.Records = append(r.Records, found...)
		}
	}
	if s.Environment != "" && !l.File.DescribesProject { // a tazuna.yaml has checked the name
		err = r.checkEnvironment()
	}
	return r, err
}

// FailOn returns the values of --fail-on. If flag is nil, they come from the tazuna.yaml.
func (r *Set) FailOn(flag []string) []string { return r.loaded.FailOn(flag) }

// WithOrphans returns Records and Orphans, and reads the latter ahead.
func (r *Set) WithOrphans(ctx context.Context) []state.Address {
	orphans := r.Orphans(ctx)
	var names []string
	for _, at := range orphans {
		names, r.environments[at.Manifest] = append(names, at.Manifest), append(r.environments[at.Manifest], at.Environment)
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
	read := r.Reader.Read
	if r.wasRead[at] {
		read = r.Store.Read
	}
	rec, err := read(ctx, at)
	if err != nil {
		return nil, err
	}
	r.wasRead[at] = true
	r.SuggestMigration(rec)
	for _, d := range rec.Damaged {
		r.host.Warn("%s", d)
	}
	if !rec.Exists && !slices.Contains(r.Unrecorded, at.Manifest) {
		r.Unrecorded = append(r.Unrecorded, at.Manifest)
	}
	r.secretEntries[at] = slices.DeleteFunc(slices.Clone(rec.Entries), func(e state.Entry) bool { return !inventory.HasHashedValues(e) })
	return rec, nil
}

// IsFilteredOut reports whether the Filter excludes all entries of a record.
func (r *Set) IsFilteredOut(rec *state.Record) bool {
	return (r.Filter.Namespace != "" || r.Filter.Object != "") && len(rec.Entries) == 0
}

// Flags returns the flags that select the environment and the cluster of a record in a suggested command.
func (r *Set) Flags(at state.Address) string {
	if environment := cmp.Or(r.environment, r.ShownEnvironment(at)); environment != "" {
		return " -e " + host.QuoteArgument(environment) + r.Store.ClusterFlags
	}
	return r.Store.ClusterFlags
}
