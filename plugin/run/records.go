package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Records gives commands access to records without building manifests.
type Records struct {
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
	// Unrecorded has the manifests for which Read has found no record.
	Unrecorded []string

	host   *Host
	causes map[state.Key]*foundCause
	// secretEntries are the entries with secret values by manifest, also outside the Filter.
	secretEntries map[string][]state.Entry
}

// Records finds the records of a source. Without a file or a manifest, it returns all records of
// the cluster.
func (h *Host) Records(ctx context.Context, s Source) (*Records, error) {
	client, err := h.Connect(0)
	if err != nil {
		return nil, err
	}
	r := &Records{Client: client, Store: h.Store(client), host: h, secretEntries: map[string][]state.Entry{}}
	if r.Rules, err = rules.Defaults(); err != nil {
		return nil, err
	}
	names, l, err := h.findRecorded(s)
	if err != nil {
		return nil, err
	}
	if err := l.checkContext(client); err != nil {
		return nil, err
	}
	switch r.Manifests = names; {
	case l.File != nil:
		r.Rules = r.Rules.With(l.File.Tazuna.Spec.Rules)
		r.Orphans = h.orphans(ctx, r.Store, l)
	case len(names) > 0:
	case s.isEmpty():
		r.Manifests, err = r.Store.Manifests(ctx)
	default:
		err = l.NeedRecord()
	}
	return r, err
}

// Read reads a record and warns about its unreadable parts.
func (r *Records) Read(ctx context.Context, manifest string) (*state.Record, error) {
	rec, err := r.Store.Read(ctx, manifest)
	if err != nil {
		return nil, err
	}
	for _, d := range rec.Damaged {
		r.host.warn("%s", d)
	}
	if !rec.Exists && !slices.Contains(r.Unrecorded, manifest) {
		r.Unrecorded = append(r.Unrecorded, manifest)
	}
	r.secretEntries[manifest] = slices.DeleteFunc(slices.Clone(rec.Entries), func(e state.Entry) bool { return !inventory.HasHashedValues(e) })
	return r.Filter.Of(ctx, r.Client, rec), nil
}

// Hides reports whether the Filter excludes all entries of a record.
func (r *Records) Hides(rec *state.Record) bool {
	return r.Filter != (inventory.Filter{}) && len(rec.Entries) == 0
}

// findRecorded returns the manifests for a command that only reads records: those of the file, or
// those of --manifest, which may be missing in the file. The result is empty if the source has
// neither. The Loaded is for the guards of the file.
func (h *Host) findRecorded(s Source) ([]string, *Loaded, error) {
	if s.isEmpty() {
		return s.namedRecords()
	}
	file := s
	byName := len(s.Manifests) > 0 && len(s.Tags) == 0 && s.Kustomize == ""
	if byName {
		file.Manifests = nil // they may have been removed from the file
	}
	l, err := h.Load(file)
	switch {
	case err != nil:
		return nil, nil, err
	case l.File == nil:
		return s.namedRecords()
	case byName:
		names, _, err := s.namedRecords()
		l.source = s
		return names, l, err
	}
	var names []string
	for _, m := range l.Manifests {
		if l.Selected[m.Name] && !slices.Contains(names, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names, l, nil
}

// isEmpty reports whether the source has no file and there is no default file.
func (s Source) isEmpty() bool {
	if len(s.Files) > 0 || s.Kustomize != "" {
		return false
	}
	if s.Generated != nil {
		return true
	}
	_, err := os.Stat(DefaultFile)
	return errors.Is(err, os.ErrNotExist)
}

// namedRecords returns the manifests of --manifest.
func (s Source) namedRecords() ([]string, *Loaded, error) {
	if len(s.Tags) > 0 {
		return nil, nil, errors.New("--tags selects manifests of a tazuna.yaml, but no such file is given")
	}
	for _, name := range s.Manifests {
		if err := config.CheckName(name); err != nil {
			return nil, nil, fmt.Errorf("--manifest: %w", err)
		}
	}
	return s.Manifests, &Loaded{source: s}, nil
}

// orphans returns the recorded manifests of the file's project that aren't in the file. For a file
// without a project, these are all records without a project, although they may belong to other
// files. If the source selects only some manifests, there are no orphans.
func (h *Host) orphans(ctx context.Context, store *state.Store, l *Loaded) []string {
	if len(l.source.Manifests) > 0 || len(l.source.Tags) > 0 {
		return nil
	}
	projects, err := store.Projects(ctx)
	if err != nil {
		h.note("can't find the manifests that were removed from the file: %v", err)
		return nil
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(projects)), func(name string) bool {
		return projects[name] != l.project() || l.names(name)
	})
}
