package state

import (
	"cmp"
	"context"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindFirst returns the record without an environment, if it is alone under the name of its manifest. It
// sends no list, so the record has no Siblings. The result may be nil.
func (r *Reader) FindFirst(ctx context.Context, manifest string) *Record {
	g, err := r.readGroup(ctx, manifest)
	if err != nil || g.manifest != manifest || len(g.records) != 1 || g.records[""] == nil { // Find returns the error
		return nil
	}
	return g.open(Address{Manifest: manifest})
}

// Find returns the record of a manifest in an environment, or the one without an environment. A record that
// doesn't exist has the first free name.
func (r *Reader) Find(ctx context.Context, manifest, qualifier string) (*Record, error) {
	listed, err := r.listManifest(ctx, manifest, qualifier)
	if err != nil {
		return nil, err
	}
	isOwn := func(h Header) bool { return h.Qualifier == qualifier && h.name != "" }
	i := slices.IndexFunc(listed, isOwn)
	if i >= 0 {
		return r.readWithSiblings(ctx, listed[i].Address, listed)
	}
	plain, err := r.readGroup(ctx, manifest)
	if err != nil && (!apierrors.IsForbidden(err) || (qualifier == "" && len(listed) == 0)) {
		return nil, err
	}
	listed = plain.correctHeaders(manifest, listed)
	for _, h := range slices.Backward(listed) { // an own name sorts after the plain one
		if h.Qualifier == qualifier {
			return r.readWithSiblings(ctx, h.Address, listed)
		}
	}
	_, listErr := r.List(ctx)
	lacksQualifier := func(h Header) bool { return h.Qualifier == "" }
	if plain == nil && (listErr != nil || slices.ContainsFunc(listed, lacksQualifier)) {
		return nil, err // the unreadable record may be that of the environment
	}
	return r.newRecord(ctx, r.store.RecordNamespace.newAddress(manifest, qualifier, ""), plain, listed), nil
}

// FindHeaders returns one header for each record of a manifest. A user who may not list ConfigMaps only gets
// the records under the manifest's name, and that of the likely environment.
func (r *Reader) FindHeaders(ctx context.Context, manifest, likely string) ([]Header, error) {
	listed, err := r.listManifest(ctx, manifest, likely)
	if err != nil {
		return nil, err
	}
	plain, _ := r.readGroup(ctx, manifest) // the headers stand for an unreadable one
	return compactHeaders(plain.correctHeaders(manifest, listed)), nil
}

// compactHeaders returns one header for each environment. An own name wins over the plain one.
func compactHeaders(sorted []Header) (all []Header) {
	for i, h := range sorted {
		if i+1 == len(sorted) || sorted[i+1].Qualifier != h.Qualifier {
			all = append(all, h)
		}
	}
	return all
}

func listAddresses(sorted []Header) (all []Address) {
	for _, h := range compactHeaders(sorted) {
		all = append(all, h.Address)
	}
	return all
}

// listManifest returns the headers of a manifest. If the user may not list ConfigMaps, it only looks
// for the usual name of the environment.
func (r *Reader) listManifest(ctx context.Context, manifest, qualifier string) ([]Header, error) {
	_, err := r.List(ctx)
	if !apierrors.IsForbidden(err) {
		return r.byManifest[manifest], err
	}
	if qualifier == "" {
		return nil, nil
	}
	at := r.store.RecordNamespace.newAddress(manifest, qualifier, chooseOwnName(manifest, qualifier, r.wanted.Has))
	g, err := r.readGroup(ctx, at.name)
	if err == nil && g.manifest == manifest && g.records[qualifier] != nil {
		return []Header{g.open(at).Header()}, nil
	}
	exists := false
	if apierrors.IsForbidden(err) {
		exists, err = r.probeName(ctx, at)
	}
	if !exists {
		return nil, err
	}
	return []Header{{Address: at}}, nil
}

// probeName looks for an unreadable record with a dry run, since RBAC can't limit create to names. A policy may
// demand labels before the server checks the name.
func (r *Reader) probeName(ctx context.Context, at Address) (exists bool, err error) {
	labels := Labels{}
	plain, err := r.readGroup(ctx, at.Manifest)
	if err == nil { // Find reports the error
		maps.Copy(labels, plain.blank.Labels)
	}
	maps.Copy(labels, r.store.FileLabels)
	probe := map[string]any{
		"apiVersion": "v1",
		"kind":       "ConfigMap",
		"metadata":   map[string]any{"name": StateName(at.name), "namespace": r.store.RecordNamespace.String()},
	}
	client := labels.wrap(r.store.Client, nil)
	_, err = client.Create(ctx, configMaps(), probe, cluster.WriteOptions{Manager: fieldManager, DryRun: true})
	exists = apierrors.IsAlreadyExists(err)
	if exists || apierrors.IsForbidden(err) {
		return exists, nil
	}
	return false, err
}

// correctHeaders replaces the headers of the plain name by the records that it really has. g may be nil.
func (g *group) correctHeaders(manifest string, listed []Header) []Header {
	if g == nil || g.manifest != manifest {
		return listed
	}
	listed = slice.Filter(listed, func(h Header) bool { return h.name != "" })
	for _, rec := range g.records {
		listed = append(listed, rec.Header())
	}
	slices.SortFunc(listed, func(a, b Header) int { return compareAddresses(a.Address, b.Address) })
	return listed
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
	if r.store.IsPreview != nil && r.store.IsPreview(at.Qualifier) {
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
	rec.Siblings = slices.DeleteFunc(listAddresses(listed), func(at Address) bool {
		return at.Qualifier == rec.Qualifier
	})
	isUnderSharedName := func(h Header) bool { return h.Qualifier == rec.Qualifier && h.name == "" }
	if rec.OldCopy == nil && rec.name != "" && slices.ContainsFunc(listed, isUnderSharedName) {
		rec.OldCopy = &OldCopy{Manifest: rec.Manifest, Environment: rec.Qualifier} // a writer of format 3 has stored it there again
	}
	_, _ = r.List(ctx) // without the list, Begin refuses a name that is taken
	rec.ownName = chooseOwnName(rec.Manifest, rec.Qualifier, func(name string) bool {
		return r.wanted.Has(name) || r.stored.Has(name)
	})
}

// AtOwnName returns an empty record for the same environment under a free name. r is a result of Find.
func (r *Record) AtOwnName() *Record {
	at := r.RecordNamespace.newAddress(r.Manifest, r.Qualifier, r.ownName)
	return r.reopen(newEmptyGroup(at), at)
}

// AtPlainName places a new record in the objects that are named after its manifest, also if another
// environment uses them. It returns nil if they are unreadable or belong to another manifest.
func (r *Record) AtPlainName() *Record {
	if r.plain == nil {
		return nil
	}
	return r.reopen(r.plain, Address{Manifest: r.Manifest, Qualifier: r.Qualifier})
}

// reopen returns another record with the facts that Find has added to r.
func (r *Record) reopen(g *group, at Address) *Record {
	rec := g.open(at)
	rec.Siblings = r.Siblings
	rec.plain = r.plain
	rec.ownName = r.ownName
	return rec
}

// AsMissing returns a record with the same address and project that doesn't exist.
func (r *Record) AsMissing() *Record {
	rec := newEmptyGroup(r.Address()).open(r.Address())
	rec.Project = r.Project
	return rec
}
