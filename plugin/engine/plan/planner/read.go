package planner

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// defaultConcurrency is used if Planner.Concurrency is 0.
const defaultConcurrency = 16

func (p *Planner) concurrency() int {
	return cmp.Or(max(p.Concurrency, 0), defaultConcurrency)
}

type liveObjects = map[object.Ref]*unstructured.Unstructured

// kindRead describes the objects to read of one kind.
type kindRead struct {
	cluster Reader
	mapping cluster.Mapping
	// refs has the wanted objects. The value is true if an object should have one of the labels.
	refs     map[object.Ref]bool
	subjects []*subject
	// removed has the entries of this kind that were removed from the files. They need a full read.
	removed []*removedEntry
	// labels are the ApplySet labels of the records that list objects of this kind.
	labels map[string]bool
	// only is Inputs.Selector.
	only string
}

func newKindRead(c Reader, m cluster.Mapping) *kindRead {
	return &kindRead{
		cluster: c,
		mapping: m,
		refs:    map[object.Ref]bool{},
		labels:  map[string]bool{},
	}
}

// add asks for an object. label is its ApplySet label, which it has if it was applied.
func (r *kindRead) add(ref object.Ref, label string, applied bool) {
	isLabelled := label != "" && applied
	r.refs[ref] = r.refs[ref] || isLabelled
	if isLabelled {
		r.labels[label] = true
	}
}

// readLive reads the live objects of a draft, grouped by kind.
func readLive(ctx context.Context, d *Draft) error {
	reads := groupByKind(d)
	go readSchemasAhead(ctx, d.planner, listChangedKinds(reads))
	lists := make([]liveObjects, len(reads))
	if err := cluster.RunUntilError(ctx, d.planner.concurrency(), reads, func(i int, kind *kindRead) (err error) {
		lists[i] = kind.findAll(d.planner.Live)
		if lists[i] != nil {
			return nil
		}
		lists[i], err = kind.read(ctx)
		if err != nil {
			lists[i], err = kind.handleError(ctx, err)
		}
		return err
	}); err != nil {
		return err
	}
	d.live = map[object.Ref]*unstructured.Unstructured{}
	for i, r := range reads {
		for ref, u := range lists[i] {
			_, isWanted := r.refs[ref]
			if isWanted {
				d.live[ref] = u
			} else if links.HasBackends(ref.GroupKind()) {
				d.otherRoutes = append(d.otherRoutes, u)
			}
		}
	}
	slices.SortFunc(d.otherRoutes, func(a, b *unstructured.Unstructured) int {
		return object.CompareRefs(object.RefOf(a.Object), object.RefOf(b.Object))
	})
	for _, s := range d.subjects {
		s.newNamespace = s.newNamespace && d.live[object.Ref{Kind: "Namespace", Name: s.Ref.Namespace}] == nil
		s.prepareNewVersion(d.live[s.Ref] != nil)
		s.proven = s.proven || isProven(s, d.live[s.Ref])
		s.previous.live = d.live[s.previous.ref]
	}
	return nil
}

// maxSharedLabels limits the size of a selector that also has the labels of other environments.
const maxSharedLabels = 100

func groupByKind(d *Draft) []*kindRead {
	byKind := map[schema.GroupVersionResource]*kindRead{}
	var reads []*kindRead
	find := func(m cluster.Mapping) *kindRead {
		if byKind[m.GVR] == nil {
			byKind[m.GVR] = newKindRead(d.planner.Cluster, m)
			byKind[m.GVR].only = d.planner.Selector
			reads = append(reads, byKind[m.GVR])
		}
		return byKind[m.GVR]
	}
	for _, s := range d.subjects {
		if s.MappingKnown {
			r := find(s.Mapping)
			r.subjects = append(r.subjects, s)
			r.add(s.Ref, s.label, s.entry.ContentHash != "")
			if s.previous.ref != (object.Ref{}) {
				r.add(s.previous.ref, s.label, s.previous.entry.ContentHash != "")
			}
		}
	}
	for _, e := range d.removed {
		if e.mappingKnown {
			r := find(e.mapping)
			r.removed = append(r.removed, e)
			r.add(e.ref, e.label, e.entry.ContentHash != "")
		}
	}
	for _, in := range d.planner.Manifests {
		if in.Record == nil {
			continue
		}
		ids := in.Record.ListApplySetIDs()
		for _, r := range reads {
			if r.labels[ids[0]] && len(r.labels) < maxSharedLabels {
				for _, id := range ids[:min(len(ids), maxSharedLabels)] {
					r.labels[id] = true
				}
			}
		}
	}
	return reads
}

// findAll returns the objects from a map, or nil if the map lacks one in the version of the kind.
func (r *kindRead) findAll(known liveObjects) liveObjects {
	found := liveObjects{}
	for ref := range r.refs {
		u := known[ref]
		if u == nil || u.GroupVersionKind() != r.mapping.GVK {
			return nil
		}
		found[ref] = u
	}
	return found
}

// read lists only metadata if that proves every object unchanged. Otherwise it lists the full
// objects.
func (r *kindRead) read(ctx context.Context) (liveObjects, error) {
	if len(r.removed) > 0 || slices.ContainsFunc(r.subjects, func(s *subject) bool { return !isProvable(s) }) {
		return r.list(ctx, false)
	}
	list, err := r.list(ctx, true)
	if err != nil {
		return list, err
	}
	if r.proveAll(list) {
		return list, nil
	}
	return r.list(ctx, false)
}

// proveAll marks the objects of a kind as proven, or none of them.
func (r *kindRead) proveAll(found liveObjects) bool {
	if slices.ContainsFunc(r.subjects, func(s *subject) bool { return !isProven(s, found[s.Ref]) }) {
		return false
	}
	for _, s := range r.subjects {
		s.proven = true
	}
	return true
}
