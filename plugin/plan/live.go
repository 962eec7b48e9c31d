package plan

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// liveSet holds the live objects that the plan needs.
type liveSet map[object.Ref]*unstructured.Unstructured

// defaultConcurrency is used if Planner.Concurrency is 0.
const defaultConcurrency = 16

// each runs work for 0..n-1 with bounded concurrency; the first error ends it.
func (p Planner) each(ctx context.Context, n int, work func(i int) error) error {
	g, ctx := errgroup.WithContext(ctx)
	limit := p.Concurrency
	if limit <= 0 {
		limit = defaultConcurrency
	}
	g.SetLimit(limit)
	for i := range n {
		g.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return work(i)
		})
	}
	return g.Wait()
}

// kindRead describes the objects to read with one LIST.
type kindRead struct {
	mapping    cluster.Mapping
	refs       map[object.Ref]bool
	namespaces map[string]bool
	candidates []*candidate
	// left has the entries of this kind that were removed from the files. They need a full read.
	left []*removedEntry
	// labels are the ApplySet labels of the records that list objects of this kind. They aren't
	// used if fresh is set, which means that an object may have no label yet.
	labels map[string]bool
	fresh  bool
}

// readLive reads the live objects, grouped by kind.
func (p Planner) readLive(ctx context.Context, it items) (liveSet, error) {
	reads := groupByKind(it)
	found := liveSet{}
	var mu sync.Mutex
	err := p.each(ctx, len(reads), func(i int) error {
		list, err := p.readKind(ctx, reads[i])
		if err != nil {
			list, err = p.unreadable(ctx, reads[i], err)
		}
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		for _, u := range list {
			if ref := reads[i].refOf(u); reads[i].refs[ref] {
				found[ref] = u
			}
		}
		return nil
	})
	return found, err
}

func groupByKind(it items) []*kindRead {
	byKind := map[schema.GroupVersionResource]*kindRead{}
	var order []*kindRead
	add := func(m cluster.Mapping, ref object.Ref) *kindRead {
		r := byKind[m.GVR]
		if r == nil {
			r = &kindRead{mapping: m, refs: map[object.Ref]bool{}, namespaces: map[string]bool{}}
			byKind[m.GVR], order = r, append(order, r)
		}
		r.refs[ref], r.namespaces[ref.Namespace] = true, true
		return r
	}
	for _, w := range it.candidates {
		if w.out.MappingKnown {
			r := add(w.out.Mapping, w.out.Ref)
			r.candidates = append(r.candidates, w)
			r.note(w.label, w.recorded && w.entry.ContentHash != "")
			if w.shown != (object.Ref{}) {
				r.refs[w.shown] = true
			}
		}
	}
	for _, l := range it.removed {
		if l.mappingKnown {
			r := add(l.mapping, l.ref)
			r.left = append(r.left, l)
			r.note(l.label, l.entry.ContentHash != "")
		}
	}
	return order
}

// note remembers the label that an object of the kind should have.
func (r *kindRead) note(label string, recorded bool) {
	if label == "" || !recorded {
		r.fresh = true
		return
	}
	if r.labels == nil {
		r.labels = map[string]bool{}
	}
	r.labels[label] = true
}

// selector narrows a LIST to the members of our ApplySets. It is only an optimisation, because
// listKind looks up missing objects. It is empty if an object isn't recorded yet and so has no
// label.
func (r *kindRead) selector() string {
	if r.fresh || len(r.labels) == 0 {
		return ""
	}
	return fmt.Sprintf("%s in (%s)", state.PartOfLabel, strings.Join(fields.SortedKeys(r.labels), ","))
}

// readKind reads one kind. It lists only metadata if that proves every object unchanged. Otherwise
// it lists the full objects.
func (p Planner) readKind(ctx context.Context, r *kindRead) ([]*unstructured.Unstructured, error) {
	if !p.allProvable(r) {
		return p.listKind(ctx, r, false)
	}
	list, err := p.listKind(ctx, r, true)
	if err != nil || p.proveAll(r, list) {
		return list, err
	}
	return p.listKind(ctx, r, false)
}

func (p Planner) allProvable(r *kindRead) bool {
	for _, w := range r.candidates {
		if !p.provable(w) {
			return false
		}
	}
	return len(r.left) == 0 && len(r.candidates) > 0
}

// proveAll marks the objects of a kind as proven, or none of them.
func (p Planner) proveAll(r *kindRead, list []*unstructured.Unstructured) bool {
	found := make(map[object.Ref]*unstructured.Unstructured, len(list))
	for _, u := range list {
		found[r.refOf(u)] = u
	}
	for _, w := range r.candidates {
		if !p.proven(w, found[w.out.Ref]) {
			return false
		}
	}
	for _, w := range r.candidates {
		w.proven = true
	}
	return true
}

func (r *kindRead) refOf(u *unstructured.Unstructured) object.Ref {
	return object.Ref{Group: r.mapping.GVK.Group, Kind: r.mapping.GVK.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}
}

// listKind lists one kind, across all namespaces if it needs more than one. Without permission it
// falls back to one list per namespace, then to single gets.
func (p Planner) listKind(ctx context.Context, r *kindRead, metadataOnly bool) ([]*unstructured.Unstructured, error) {
	o := cluster.ListOptions{MetadataOnly: metadataOnly, LabelSelector: r.selector()}
	list, err := p.listWith(ctx, r, o)
	if err != nil || o.LabelSelector == "" {
		return list, err
	}
	missing := r.missing(list)
	if len(missing) > maxLookUps {
		o.LabelSelector = "" // many labels are missing, so one list is cheaper
		return p.listWith(ctx, r, o)
	}
	for _, ref := range missing {
		u, err := p.getOne(ctx, r.mapping, ref)
		if err != nil {
			return nil, wrapList(r, err)
		}
		if u != nil {
			list = append(list, u)
		}
	}
	return list, nil
}

// maxLookUps limits the single gets for objects that a list with a selector didn't return.
const maxLookUps = 3

func (r *kindRead) missing(list []*unstructured.Unstructured) []object.Ref {
	found := make(map[object.Ref]bool, len(list))
	for _, u := range list {
		found[r.refOf(u)] = true
	}
	var out []object.Ref
	for ref := range r.refs {
		if !found[ref] {
			out = append(out, ref)
		}
	}
	return out
}

func (p Planner) listWith(ctx context.Context, r *kindRead, o cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	if len(r.namespaces) > 1 {
		list, err := p.Cluster.List(ctx, r.mapping, o)
		if err == nil || !cantList(err) {
			return list, wrapList(r, err)
		}
	}
	var out []*unstructured.Unstructured
	for _, ns := range fields.SortedKeys(r.namespaces) {
		o.Namespace = ns
		list, err := p.Cluster.List(ctx, r.mapping, o)
		if cantList(err) {
			list, err = p.getEach(ctx, r, ns)
		}
		if err != nil {
			return nil, wrapList(r, err)
		}
		out = append(out, list...)
	}
	return out, nil
}

// cantList reports whether listing is forbidden or unsupported.
func cantList(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsMethodNotSupported(err)
}

func wrapList(r *kindRead, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read the live objects of kind %s: %w", r.mapping.GVK.Kind, err)
}

// getEach reads objects one by one, for kinds or users that can't list.
func (p Planner) getEach(ctx context.Context, r *kindRead, namespace string) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	for ref := range r.refs {
		if ref.Namespace != namespace {
			continue
		}
		u, err := p.getOne(ctx, r.mapping, ref)
		if err != nil {
			return nil, err
		}
		if u != nil {
			out = append(out, u)
		}
	}
	return out, nil
}

// getOne returns nil if the object is not found.
func (p Planner) getOne(ctx context.Context, m cluster.Mapping, ref object.Ref) (*unstructured.Unstructured, error) {
	u, err := p.Cluster.Get(ctx, m, ref.Namespace, ref.Name)
	switch {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return u, nil
}
