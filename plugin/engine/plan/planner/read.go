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

// kindRead describes the objects to read with one LIST.
type kindRead struct {
	cluster    Reader
	mapping    cluster.Mapping
	refs       map[object.Ref]bool
	namespaces map[string]bool
	subjects   []*subject
	// removed has the entries of this kind that were removed from the files. They need a full read.
	removed []*removedEntry
	// labels are the ApplySet labels of the records that list objects of this kind. They aren't
	// used if unlabelled is set, which means that an object may have no label yet.
	labels     map[string]bool
	unlabelled bool
	// only is Policy.Selector.
	only string
}

func newKindRead(c Reader, m cluster.Mapping) *kindRead {
	return &kindRead{
		cluster:    c,
		mapping:    m,
		refs:       map[object.Ref]bool{},
		namespaces: map[string]bool{},
		labels:     map[string]bool{},
	}
}

// add asks for an object. label is its ApplySet label, which it has if it was applied.
func (r *kindRead) add(ref object.Ref, label string, applied bool) {
	r.refs[ref] = true
	r.namespaces[ref.Namespace] = true
	if label == "" || !applied {
		r.unlabelled = true
		return
	}
	r.labels[label] = true
}

// readLive reads the live objects of a draft, grouped by kind.
func readLive(ctx context.Context, d *draft) error {
	reads := groupByKind(d)
	go readSchemasAhead(ctx, d.planner, listChangedKinds(reads))
	lists := make([][]*unstructured.Unstructured, len(reads))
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
		for _, u := range lists[i] {
			ref := newRef(u, r.mapping)
			if r.refs[ref] {
				d.live[ref] = u
			} else if links.HasBackends(ref.GroupKind()) {
				d.otherRoutes = append(d.otherRoutes, u)
			}
		}
	}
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

func groupByKind(d *draft) []*kindRead {
	byKind := map[schema.GroupVersionResource]*kindRead{}
	var reads []*kindRead
	find := func(m cluster.Mapping) *kindRead {
		if byKind[m.GVR] == nil {
			byKind[m.GVR] = newKindRead(d.planner.Cluster, m)
			byKind[m.GVR].only = d.planner.Policy.Selector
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
				r.refs[s.previous.ref] = true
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
	for _, in := range d.inputs {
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
func (r *kindRead) findAll(known map[object.Ref]*unstructured.Unstructured) []*unstructured.Unstructured {
	var list []*unstructured.Unstructured
	for ref := range r.refs {
		u := known[ref]
		if u == nil || u.GroupVersionKind() != r.mapping.GVK {
			return nil
		}
		list = append(list, u)
	}
	return list
}

// read lists only metadata if that proves every object unchanged. Otherwise it lists the full
// objects.
func (r *kindRead) read(ctx context.Context) ([]*unstructured.Unstructured, error) {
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
func (r *kindRead) proveAll(list []*unstructured.Unstructured) bool {
	found := r.index(list)
	if slices.ContainsFunc(r.subjects, func(s *subject) bool { return !isProven(s, found[s.Ref]) }) {
		return false
	}
	for _, s := range r.subjects {
		s.proven = true
	}
	return true
}

func (r *kindRead) index(list []*unstructured.Unstructured) map[object.Ref]*unstructured.Unstructured {
	found := make(map[object.Ref]*unstructured.Unstructured, len(list))
	for _, u := range list {
		found[newRef(u, r.mapping)] = u
	}
	return found
}

// newRef names a listed object. An item of a list of metadata doesn't have its kind.
func newRef(o *unstructured.Unstructured, m cluster.Mapping) object.Ref {
	return object.Ref{Group: m.GVK.Group, Kind: m.GVK.Kind, Namespace: o.GetNamespace(), Name: o.GetName()}
}
