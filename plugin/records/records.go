package records

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Set gives commands access to records without building manifests.
type Set struct {
	Client *cluster.Client
	Store  *state.Store
	// Manifests has the names of the records.
	Manifests []string
	// Orphans has recorded manifests of the file's project that aren't in the file.
	Orphans []string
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

	host   *run.Host
	loaded *run.Loaded
	reader *state.Reader
	// unread has the records that Find has read, until Read returns them.
	unread map[string]*state.Record
	// lastRuns are the results of LastRun.
	lastRuns map[string]history.Revision
	causes   map[state.Key]*foundCause
	drifts   map[string]*foundDrift
	// key and keyErr are the result of hashKey.
	key    []byte
	keyErr error
	// secretEntries are the entries with secret values by manifest, also outside the Filter.
	secretEntries map[string][]state.Entry
}

// Find finds the records of a source. Without a file or a manifest, it returns all records of
// the cluster.
func Find(ctx context.Context, h *run.Host, s run.Source) (*Set, error) {
	names, l, err := h.FindRecorded(s)
	if err != nil {
		return nil, err
	}
	client, err := h.ConnectFor(ctx, l, 0)
	if err != nil {
		return nil, err
	}
	r := &Set{Client: client, Store: h.StoreFor(client, l.Target()), host: h, drifts: map[string]*foundDrift{}, secretEntries: map[string][]state.Entry{}}
	if r.Rules, err = rules.Defaults(); err != nil {
		return nil, err
	}
	r.Filter.Environment, r.unread, r.lastRuns = s.Environment, map[string]*state.Record{}, map[string]history.Revision{}
	switch r.Manifests, r.loaded = names, l; {
	case l.File != nil:
		r.Rules = r.Rules.With(l.File.Tazuna.Spec.Rules)
		r.Orphans = h.Orphans(ctx, r.Store, l)
	case len(names) > 0:
	case s.IsEmpty():
		r.Manifests, err = r.Store.Manifests(ctx)
	default:
		err = l.NeedRecord()
	}
	if err == nil && s.Environment != "" && l.File == nil { // a tazuna.yaml has checked the name
		err = r.checkEnvironment(ctx)
	}
	return r, err
}

// FailOn returns the values of --fail-on. If flag is nil, they come from the tazuna.yaml.
func (r *Set) FailOn(flag []string) []string { return r.loaded.FailOn(flag) }

// WithOrphans returns Manifests and Orphans, and reads all of their records ahead.
func (r *Set) WithOrphans(ctx context.Context) []string {
	names := slices.Concat(r.Manifests, r.Orphans)
	if r.reader == nil {
		r.reader = r.Store.ReadAhead(ctx, names)
	}
	return names
}

// Read reads the entries of a record that the Filter selects.
func (r *Set) Read(ctx context.Context, manifest string) (*state.Record, error) {
	rec, err := r.readWhole(ctx, manifest)
	if err != nil {
		return nil, err
	}
	return r.Filter.Of(ctx, r.Client, rec), nil
}

// readWhole reads a record and warns about its unreadable parts.
func (r *Set) readWhole(ctx context.Context, manifest string) (*state.Record, error) {
	rec, err := r.fetch(ctx, manifest)
	if err != nil {
		return nil, err
	}
	if _, wasRead := r.lastRuns[manifest]; !wasRead {
		r.noteUnapplied(rec)
	}
	r.lastRuns[manifest] = r.describeLastRun(rec)
	for _, d := range rec.Damaged {
		r.host.Warn("%s", d)
	}
	if !rec.Exists && !slices.Contains(r.Unrecorded, manifest) {
		r.Unrecorded = append(r.Unrecorded, manifest)
	}
	r.secretEntries[manifest] = slices.DeleteFunc(slices.Clone(rec.Entries), func(e state.Entry) bool { return !inventory.HasHashedValues(e) })
	return rec, nil
}

func (r *Set) fetch(ctx context.Context, manifest string) (*state.Record, error) {
	if rec := r.unread[manifest]; rec != nil {
		delete(r.unread, manifest)
		return rec, nil
	}
	if r.reader == nil {
		r.reader = r.Store.ReadAhead(ctx, r.Manifests)
	}
	return r.reader.Read(ctx, manifest)
}

// IsFilteredOut reports whether the Filter excludes all entries of a record.
func (r *Set) IsFilteredOut(rec *state.Record) bool {
	return (r.Filter.Namespace != "" || r.Filter.Object != "") && len(rec.Entries) == 0
}

// ClusterFlags returns the flags that select the same environment and cluster in a suggested command.
func (r *Set) ClusterFlags() string {
	flags := r.host.ClusterFlags(r.loaded.Target())
	if r.Filter.Environment != "" {
		flags = " -e " + r.Filter.Environment + flags
	}
	return flags
}
