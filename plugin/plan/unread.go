package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// unreadable handles an error of reading one kind. The other kinds can be compared without it.
// It returns live objects if the cluster serves the kind in another version.
func (p Planner) unreadable(ctx context.Context, r *kindRead, err error) ([]*unstructured.Unstructured, error) {
	switch {
	case apierrors.IsForbidden(err):
		r.forbidden(err)
	case Unserved(err):
		p.forgetKinds()
		m, reason := p.servedNow(ctx, r.mapping.GVK)
		r.unserved(err, reason)
		if reason == nil && len(r.left) > 0 {
			return p.readRemoved(ctx, r.left, m)
		}
	default:
		return nil, err
	}
	return nil, nil
}

// readRemoved reads the objects that were removed from the files, in the version that the cluster
// serves now.
func (p Planner) readRemoved(ctx context.Context, left []*removedEntry, m cluster.Mapping) ([]*unstructured.Unstructured, error) {
	r := &kindRead{mapping: m, refs: map[object.Ref]bool{}, namespaces: map[string]bool{}, fresh: true}
	for _, l := range left {
		l.mapping, l.mappingKnown = m, true
		r.refs[l.ref], r.namespaces[l.ref.Namespace] = true, true
	}
	return p.listKind(ctx, r, false)
}

// forbidden marks the objects of a kind that the user can't read.
func (r *kindRead) forbidden(err error) {
	for _, w := range r.candidates {
		w.out.Op, w.out.Unverified = OpError, unreadReason(err)
		w.out.Err = errors.New(w.out.Unverified)
	}
	for _, l := range r.left {
		l.unread = err
	}
}

func unreadReason(err error) string { return "can't be compared: " + err.Error() }

// servedNow repeats discovery for a kind whose path returned 404. It returns the mapping of another
// served version, or an error. A starting server returns 404 for any path, so the objects only
// count as missing if discovery doesn't know the kind either.
func (p Planner) servedNow(ctx context.Context, gvk schema.GroupVersionKind) (cluster.Mapping, error) {
	_, err := p.Cluster.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	var none *cluster.ErrNoKind
	switch {
	case err == nil:
		return cluster.Mapping{}, fmt.Errorf("the server lists %s but returns 404 for its path: the server may still be starting", gvk.GroupKind())
	case errors.As(err, &none) && len(none.Served) > 0:
		return p.Cluster.Mapping(ctx, gvk.GroupKind(), none.Served[0])
	}
	return cluster.Mapping{}, err
}

// unserved handles a kind that an older discovery listed but that is no longer served, usually
// because its CustomResourceDefinition was deleted. of is the error of the new discovery.
func (r *kindRead) unserved(err, of error) {
	for _, w := range r.candidates {
		if w.local != nil {
			w.notServedYet()
			continue
		}
		w.out.Op, w.out.Err = OpError, fmt.Errorf("%s: %w", w.out.Desired.Origin, err)
	}
	for _, l := range r.left {
		l.mappingKnown, l.unserved = false, of
	}
}

// notServedYet plans an object as on a cluster that never had its kind.
func (w *candidate) notServedYet() {
	w.out.Mapping, w.out.MappingKnown = cluster.Mapping{}, false
	w.out.Notes = append(w.out.Notes, "its CustomResourceDefinition is created by the same run")
}

// forgetKinds invalidates the reader's discovery cache, if it has one.
func (p Planner) forgetKinds() {
	if c, ok := p.Cluster.(interface{ InvalidateDiscovery() }); ok {
		c.InvalidateDiscovery()
	}
}

// Compared returns the report without the Secrets that the user can't read, and their number.
func (r *Report) Compared() (rest *Report, unread int) {
	out := *r
	out.Objects = slices.DeleteFunc(slices.Clone(r.Objects), func(o ObjectReport) bool {
		// Many users can't read Secrets. Any other unreadable kind remains an error.
		return o.Op == OpError && o.Unverified != "" && o.Kind == "Secret" && o.APIVersion == "v1"
	})
	out.Leftover = slices.DeleteFunc(slices.Clone(r.Leftover), func(l Leftover) bool {
		return l.unchecked && l.Kind == "Secret" && l.APIVersion == "v1"
	})
	if unread = len(r.Objects) - len(out.Objects) + len(r.Leftover) - len(out.Leftover); unread == 0 {
		return r, 0
	}
	out.Summary = summarise(&out)
	return &out, unread
}

// Unchecked returns an error if objects are left over because --prune couldn't check them.
func Unchecked(leftover []Leftover) error {
	all := slices.DeleteFunc(slices.Clone(leftover), func(l Leftover) bool { return !l.unchecked })
	if len(all) == 0 {
		return nil
	}
	return fmt.Errorf("--prune couldn't check %s, which the record keeps. %s %s: %s", wording.Count(len(all), "object"), all[0].Kind, all[0].Name, all[0].Reason)
}
