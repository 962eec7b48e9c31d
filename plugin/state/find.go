package state

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

// AmbiguousError is returned by Find if a manifest has several environments, and none is given.
type AmbiguousError struct {
	Manifest string
	// Environments can include "", for entries whose environment is unclear.
	Environments []string
}

// Error lists the environments.
func (e *AmbiguousError) Error() string {
	names := strings.Join(e.Environments, ", ")
	if rest, found := strings.CutPrefix(names, ", "); found {
		names = rest + ", and objects without an environment"
	}
	return fmt.Sprintf("manifest %s has the environments %s: use -e to choose one", e.Manifest, names)
}

// Find returns the record of a manifest in an environment. Without an environment, that is the record
// that has none, or else the only one. A record that doesn't exist has the first free name.
func (r *Reader) Find(ctx context.Context, manifest, environment string) (*Record, error) {
	return r.find(ctx, manifest, environment, environment == "")
}

// FindExactly is Find, but an empty environment only means the record that has none.
func (r *Reader) FindExactly(ctx context.Context, manifest, environment string) (*Record, error) {
	return r.find(ctx, manifest, environment, false)
}

func (r *Reader) find(ctx context.Context, manifest, environment string, chooses bool) (*Record, error) {
	if chooses && len(r.store.Namespaces) == 0 { // the common case needs no list
		if g, err := r.readGroup(ctx, manifest); err == nil && g.manifest == manifest && len(g.records) == 1 && g.records[""] != nil {
			return g.open(Address{Manifest: manifest}), nil
		}
	}
	listed, err := r.listManifest(ctx, manifest, environment)
	if err != nil {
		return nil, err
	}
	isOwn := func(h Header) bool { return h.Environment == environment && h.name != "" }
	if i := slices.IndexFunc(listed, isOwn); i >= 0 {
		return r.readWithSiblings(ctx, listed[i].Address, listed)
	}
	plain, err := r.readGroup(ctx, manifest)
	if err != nil && (!apierrors.IsForbidden(err) || environment == "" && len(listed) == 0) {
		return nil, err
	}
	listed = plain.correctHeaders(manifest, listed)
	if chooses && len(listed) > 0 {
		if environment, err = chooseEnvironment(listed, plain); err != nil {
			return nil, err
		}
	}
	for _, h := range slices.Backward(listed) { // an own name sorts after the plain one
		if h.Environment == environment {
			return r.readWithSiblings(ctx, h.Address, listed)
		}
	}
	if _, listErr := r.List(ctx); plain == nil && (listErr != nil || slices.ContainsFunc(listed, func(h Header) bool { return h.Environment == "" })) {
		return nil, err // the unreadable record may be that of the environment
	}
	return r.newRecord(ctx, r.store.Home.newAddress(manifest, environment, ""), plain, listed), nil
}

// FindAll returns the addresses of all records of a manifest. Read reports those that can't be read.
func (r *Reader) FindAll(ctx context.Context, manifest string) ([]Address, error) {
	listed, err := r.listManifest(ctx, manifest, "")
	if err != nil {
		return nil, err
	}
	plain, _ := r.readGroup(ctx, manifest) // the headers stand for an unreadable one
	return listAddresses(plain.correctHeaders(manifest, listed)), nil
}

// listAddresses returns one address for each environment. An own name wins over the plain one.
func listAddresses(sorted []Header) (all []Address) {
	for i, h := range sorted {
		if i+1 == len(sorted) || sorted[i+1].Environment != h.Environment {
			all = append(all, h.Address)
		}
	}
	return all
}

// listManifest returns the headers of a manifest. If the user may not list ConfigMaps, it only looks
// for the usual name of the environment.
func (r *Reader) listManifest(ctx context.Context, manifest, environment string) ([]Header, error) {
	if _, err := r.List(ctx); !apierrors.IsForbidden(err) {
		return r.byManifest[manifest], err
	}
	if environment == "" {
		return nil, nil
	}
	at := r.store.Home.newAddress(manifest, environment, chooseOwnName(manifest, environment, r.wanted.Has))
	g, err := r.readGroup(ctx, at.name)
	exists := err == nil && g.manifest == manifest && g.records[environment] != nil
	if apierrors.IsForbidden(err) { // RBAC can't limit create to names
		probe := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": StateName(at.name), "namespace": r.store.Home.String()}}
		_, err = r.store.Client.Create(ctx, configMaps(), probe, cluster.WriteOptions{Manager: fieldManager, DryRun: true})
		if exists = apierrors.IsAlreadyExists(err); exists || apierrors.IsForbidden(err) {
			err = nil
		}
	}
	if !exists {
		return nil, err
	}
	return []Header{{Address: at}}, nil
}

// correctHeaders replaces the headers of the plain name by the records that it really has. g may be nil.
func (g *group) correctHeaders(manifest string, listed []Header) []Header {
	if g == nil || g.manifest != manifest {
		return listed
	}
	listed = slices.DeleteFunc(slices.Clone(listed), func(h Header) bool { return h.name == "" })
	for _, rec := range g.records {
		listed = append(listed, Header{Address: rec.Address(), Project: rec.Project})
	}
	slices.SortFunc(listed, func(a, b Header) int { return compareAddresses(a.Address, b.Address) })
	return listed
}

// chooseEnvironment returns the environment of a command without -e. plain may be nil.
func chooseEnvironment(listed []Header, plain *group) (string, error) {
	var names []string
	for _, at := range listAddresses(listed) {
		names = append(names, at.Environment)
	}
	if names[0] == "" && len(names) > 1 {
		if plain == nil || plain.records[""] == nil || !plain.records[""].IsUnclear {
			return "", nil
		}
		if len(plain.records[""].Namespaces()) == 0 { // a few left-over objects are no environment
			names = names[1:]
		}
	}
	if len(names) > 1 {
		return "", &AmbiguousError{listed[0].Manifest, names}
	}
	return names[0], nil
}

func (r *Reader) readWithSiblings(ctx context.Context, at Address, listed []Header) (*Record, error) {
	rec, err := r.Read(ctx, at)
	if err != nil {
		return nil, err
	}
	r.addSiblings(ctx, rec, listed)
	return rec, nil
}

// newRecord returns a record that doesn't exist yet. plain is nil if the user may not read it.
func (r *Reader) newRecord(ctx context.Context, at Address, plain *group, listed []Header) *Record {
	if r.store.IsPreview != nil && r.store.IsPreview(at.Environment) {
		plain = nil // the plain name stays free for an environment that lasts
	}
	rec := newEmptyGroup(at).open(at)
	if plain != nil && plain.manifest == at.Manifest {
		rec.plain = plain
	}
	r.addSiblings(ctx, rec, listed)
	if plain == nil || len(plain.records) > 0 {
		rec = rec.AtOwnName()
	}
	for _, h := range listed {
		rec.Project = cmp.Or(rec.Project, h.Project)
	}
	return rec
}

func (r *Reader) addSiblings(ctx context.Context, rec *Record, listed []Header) {
	rec.Siblings = slices.DeleteFunc(listAddresses(listed), func(at Address) bool { return at.Environment == rec.Environment })
	if rec.OldCopy == nil && rec.name != "" && slices.ContainsFunc(listed, func(h Header) bool { return h.Environment == rec.Environment && h.name == "" }) {
		rec.OldCopy = &OldCopy{Manifest: rec.Manifest, Environment: rec.Environment} // an older version has stored it there again
	}
	_, _ = r.List(ctx) // without the list, Begin refuses a name that is taken
	rec.ownName = chooseOwnName(rec.Manifest, rec.Environment, func(name string) bool { return r.wanted.Has(name) || r.stored.Has(name) })
}

// AtOwnName returns an empty record for the same environment under a free name. r is a result of Find.
func (r *Record) AtOwnName() *Record {
	at := r.Home.newAddress(r.Manifest, r.Environment, r.ownName)
	return r.reopen(newEmptyGroup(at), at)
}

// AtPlainName places a new record in the objects that are named after its manifest, also if another
// environment uses them. It returns nil if they are unreadable or belong to another manifest.
func (r *Record) AtPlainName() *Record {
	if r.plain == nil {
		return nil
	}
	return r.reopen(r.plain, Address{Manifest: r.Manifest, Environment: r.Environment})
}

// reopen returns another record with the facts that Find has added to r.
func (r *Record) reopen(g *group, at Address) *Record {
	rec := g.open(at)
	rec.Siblings, rec.plain, rec.ownName = r.Siblings, r.plain, r.ownName
	return rec
}
