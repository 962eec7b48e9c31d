package planner

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// handleError handles an error of reading one kind. The other kinds can be compared without it.
// It returns live objects if the cluster serves the kind in another version.
func (r *kindRead) handleError(ctx context.Context, err error) (liveObjects, error) {
	switch {
	case apierrors.IsForbidden(err):
		r.markForbidden(err)
	case plan.IsUnserved(err):
		m, discoveryErr := rediscover(ctx, r.cluster, r.mapping.GVK)
		r.markUnserved(err, discoveryErr)
		if discoveryErr == nil {
			return r.readInVersion(ctx, m)
		}
	default:
		return nil, err
	}
	return nil, nil
}

// readInVersion reads objects in the version that the cluster serves now. They were removed from the files, or
// the run adds their version.
func (r *kindRead) readInVersion(ctx context.Context, m cluster.Mapping) (liveObjects, error) {
	again := newKindRead(r.cluster, m)
	for _, e := range r.removed {
		e.mapping = m
		e.mappingKnown = true
		again.add(e.ref, "", false)
	}
	for _, s := range r.subjects {
		if s.definition != nil {
			s.readThrough(m)
			again.add(s.Ref, "", false)
		}
	}
	return again.list(ctx, false)
}

// markForbidden marks the objects of a kind that the user can't read.
func (r *kindRead) markForbidden(err error) {
	for _, s := range r.subjects {
		s.Fail(fmt.Errorf("%w: %s", plan.ErrUnreadable, err.Error()))
		s.DryRun.Unverified = s.Err.Error()
		s.Past.IsAsRecorded = s.recorded && !s.record.LastRun.MayHideWrites() && s.hasRecordedContent()
	}
	for _, e := range r.removed {
		e.readErr = err
	}
}

// markUnserved handles a kind that an older discovery listed but that is no longer served, usually
// because its CustomResourceDefinition was deleted.
func (r *kindRead) markUnserved(err, discoveryErr error) {
	for _, s := range r.subjects {
		if s.definition != nil {
			s.markNotServedYet()
		} else {
			s.failAtOrigin(err)
		}
	}
	for _, e := range r.removed {
		e.mappingKnown = false
		e.unservedErr = discoveryErr
	}
}

// rediscover repeats discovery for a kind whose path returned 404. It returns the mapping of another
// served version, or an error. A starting server returns 404 for any path, so the objects only
// count as missing if discovery doesn't know the kind either.
func rediscover(ctx context.Context, c Reader, gvk schema.GroupVersionKind) (cluster.Mapping, error) {
	if cached, ok := c.(interface{ InvalidateDiscovery() }); ok {
		cached.InvalidateDiscovery()
	}
	_, err := c.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	var none *cluster.ErrNoKind
	switch {
	case err == nil:
		return cluster.Mapping{}, fmt.Errorf("the server lists %s but returns 404 for its path: the server may still be starting",
			gvk.GroupKind())
	case errors.As(err, &none) && len(none.Served) > 0:
		return c.Mapping(ctx, gvk.GroupKind(), none.Served[0])
	}
	return cluster.Mapping{}, err
}
