package planner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// A run may add an API version to a definition, and move objects to that version. They are read and compared in a
// version that is served now, and written in the new one.

// findServedVersion lets an object be read in another version, and prefers that of its last apply. unservedErr is
// the answer for the desired version.
func findServedVersion(ctx context.Context, s *subject, unservedErr error) error {
	none, isUnserved := errors.AsType[*cluster.ErrNoKind](unservedErr)
	if !isUnserved || len(none.Served) == 0 {
		s.markNotServedYet()
		return nil
	}
	version := none.Served[0]
	if slices.Contains(none.Served, s.entry.Key.Version) {
		version = s.entry.Key.Version
	}
	served, err := s.planner.Cluster.Mapping(ctx, s.Ref.GroupKind(), version)
	if err != nil {
		return err
	}
	s.readThrough(served)
	return nil
}

func (s *subject) readThrough(served cluster.Mapping) {
	s.served = &served
	s.Mapping = served
	s.MappingKnown = true
	s.schemaUnknown = true
}

// prepareNewVersion must be called after the read.
func (s *subject) prepareNewVersion(exists bool) {
	version := s.Desired.GVK().Version
	switch {
	case s.served == nil || s.Op != plan.OpNone:
	case !exists:
		s.served = nil
		s.markNotServedYet()
	case s.definition.schema(version) == nil:
		s.failAtOrigin(fmt.Errorf("its CustomResourceDefinition does not serve version %s", version))
	default:
		s.schema = s.definition.schema(version)
		s.whyDeferred = "the server can't check it before this run has added its API version"
		s.Mapping.GVK.Version = version
		s.Mapping.GVR.Version = version
	}
}

// readAgain returns the live object in the version of its first read, or nil if it doesn't exist.
func (s *subject) readAgain(ctx context.Context, written cluster.Mapping) (*unstructured.Unstructured, error) {
	if s.served != nil {
		live, err := getOne(ctx, s.planner.Cluster, *s.served, s.Ref)
		if err != nil && !plan.IsUnserved(err) {
			return nil, err
		}
		if live != nil {
			return live, nil
		}
	}
	live, err := getOne(ctx, s.planner.Cluster, written, s.Ref)
	if live != nil && s.served != nil { // the run has also turned the old version off
		live.SetGroupVersionKind(s.served.GVK)
	}
	return live, err
}
