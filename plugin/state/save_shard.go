package state

import (
	"context"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// shardWrite is a copy of a shard for one request. The run may change the shard while the request is underway.
type shardWrite struct {
	isNew     bool
	configMap map[string]any
	data      map[string]string
}

// saveShard writes one ConfigMap of the record until it has no unsaved change.
func (s *Session) saveShard(ctx context.Context, sh *shard, result string) error {
	for {
		write, isDirty := s.beginWrite(sh, result)
		if !isDirty {
			return nil
		}
		saved, err := s.send(ctx, write)
		if isUnexpectedVersion(err) {
			saved, err = s.resolveConflict(ctx, sh, write.data)
		}
		if err != nil {
			return s.failWrite(sh, err)
		}
		if saved != nil {
			s.mu.Lock()
			sh.accept(saved)
			s.mu.Unlock()
		}
	}
}

// beginWrite marks the shard as clean, so that a later change makes it dirty again.
func (s *Session) beginWrite(sh *shard, result string) (write shardWrite, isDirty bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !sh.dirty {
		return shardWrite{}, false
	}
	sh.dirty = false
	return shardWrite{
		isNew:     sh.live == nil,
		data:      maps.Clone(sh.data),
		configMap: s.buildConfigMap(sh, result),
	}, true
}

func (s *Session) send(ctx context.Context, write shardWrite) (*unstructured.Unstructured, error) {
	if write.isNew {
		created, _, err := s.store.RecordNamespace.create(ctx, s.store.Client, configMaps(), write.configMap)
		return created, err
	}
	return s.store.Client.Update(ctx, configMaps(), write.configMap, cluster.WriteOptions{Manager: fieldManager})
}

// isUnexpectedVersion reports whether the ConfigMap was changed, deleted or created since the session has read it.
func isUnexpectedVersion(err error) bool {
	return apierrors.IsConflict(err) || apierrors.IsNotFound(err) || apierrors.IsAlreadyExists(err)
}

// failWrite leaves the shard for the next save. If the request was too large, it splits the record into smaller shards.
func (s *Session) failWrite(sh *shard, err error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	sh.dirty = true
	if !apierrors.IsRequestEntityTooLargeError(err) {
		return err
	}
	hasShrunk := s.draft.shrink(sh.cost)
	if !hasShrunk {
		return err
	}
	s.draft.split()
	return errRetryWithSmallerParts
}

// resolveConflict reads the ConfigMap, and finds out who has changed it. It returns the ConfigMap if the write turns
// out to have succeeded, and nil if the shard must be written again. Any write of another run is a *MovedError.
func (s *Session) resolveConflict(
	ctx context.Context, sh *shard, sent map[string]string,
) (*unstructured.Unstructured, error) {
	namespace := s.store.RecordNamespace
	live, err := s.store.Client.Get(ctx, configMaps(), namespace.String(), sh.name)
	if apierrors.IsNotFound(err) {
		return nil, namespace.movedError(s.draft.manifest, sh, nil)
	}
	if err != nil {
		return nil, err
	}
	liveShard := readShard(sh.index, live)
	s.mu.Lock()
	defer s.mu.Unlock()

	// A user has run "state lock" or "state unlock". These commands don't wait for a run.
	if sh.hasOnlyOtherFreezes(live) && sh.live.GetResourceVersion() != live.GetResourceVersion() {
		sh.accept(live)
		sh.dirty = true
		return nil, nil
	}

	// This session has written the data, and the server's response was lost.
	if lastRun(live).Session == s.lease.session && maps.Equal(liveShard.data, sent) {
		return live, nil
	}

	// A killed run has created this shard, but hasn't counted it in the first one.
	isUncounted := sh.index > 0 && sh.live == nil
	if isUncounted && live.GetAnnotations()[AnnotationManifest] == s.draft.manifest {
		s.draft.merge(sh, liveShard)
		return nil, nil
	}
	return nil, namespace.movedError(s.draft.manifest, sh, live)
}
