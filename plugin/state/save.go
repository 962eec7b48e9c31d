package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// A record is stored in two kinds of objects. ConfigMaps list its objects with their hashes, and a large record has
// several of them, called shards. Secrets have the last-applied bodies of these objects.
//
// This file decides what a save writes, and in which order. save_shard.go writes one ConfigMap, and
// save_configmap.go builds its content.

// Save writes the changes since the last save. Without changes it makes no request. After an error, the caller may call
// it again.
//
// Set isFinal at the end of a successful run. Save then also stores the commit and the time of m.
//
// If the Secrets can't be written, Save only adds a note, since they are a cache. If another user has written the
// record in the meantime, the error is a *MovedError, and nothing is overwritten.
func (s *Session) Save(ctx context.Context, isFinal bool, m Metadata) error {
	s.saving.Lock()
	defer s.saving.Unlock()
	if !s.Pending(isFinal) {
		return nil
	}
	if err := s.ensureLock(ctx); err != nil {
		return err
	}
	s.saveBodies(ctx, isFinal)
	if isFinal {
		s.setMetadata(m)
	}
	if err := s.saveConfigMaps(ctx, s.chooseResult(isFinal)); err != nil {
		return err
	}
	s.markSaved(isFinal)
	return nil
}

// SaveProgress writes the changes since the last save, for the case that the run is killed. The record still shows the
// run as running.
func (s *Session) SaveProgress(ctx context.Context) error {
	s.saving.Lock()
	defer s.saving.Unlock()
	if err := s.ensureLock(ctx); err != nil {
		return err
	}
	s.saveBodies(ctx, false)
	s.mu.Lock()
	s.isMarkedRunning = true
	s.mu.Unlock()
	return s.saveConfigMaps(ctx, ResultRunning)
}

// Pending reports whether Save would write anything.
func (s *Session) Pending(isFinal bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draft.dirty() || s.hasUnsavedBodies {
		return true
	}
	if s.isMarkedRunning || s.hasUnsavedFailure { // the stored result of the last run is out of date
		return true
	}
	if !isFinal {
		return false
	}
	hasNewRenderings := !s.isSaved(s.renderingsToSave(true))
	return s.hasChanges || hasNewRenderings
}

// ensureLock returns an error if the run has lost its lock. The Lease may have expired while the server was
// unavailable. If no other run has taken it since, ensureLock renews it.
func (s *Session) ensureLock(ctx context.Context) error {
	isExpired := func() bool { return s.lease.alive() != nil }
	if !isExpired() {
		return nil
	}
	if err := s.lease.renew(ctx, isExpired); err != nil {
		return s.lease.alive() // its error says why the lock is lost
	}
	return nil
}

// setMetadata puts the commit and the time of a successful run into the first ConfigMap. The default time is now.
func (s *Session) setMetadata(m Metadata) {
	if m.LastSyncedAt.IsZero() {
		m.LastSyncedAt = s.store.clock().Now()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.metadata = Metadata{
		GitCommitHash: m.GitCommitHash,
		LastSyncedAt:  m.LastSyncedAt.UTC().Truncate(time.Second),
	}
	first := s.draft.first()
	first.put(metadataKey, encodeMetadata(m, first.data[metadataKey]))
}

// chooseResult returns the result of the run to store. The caller's RunInfo may name one.
func (s *Session) chooseResult(isFinal bool) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.info.Result == ResultPartial && s.hasFailure:
		return ResultFailed
	case s.info.Result != "":
		return s.info.Result
	case isFinal:
		return ResultDone
	default: // only a run that has succeeded makes a final save
		return ResultFailed
	}
}

// markSaved clears the flags that Pending reads.
func (s *Session) markSaved(isFinal bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isMarkedRunning = false
	s.hasUnsavedFailure = false
	if isFinal {
		s.hasChanges = false
	}
}

// saveConfigMaps writes the changed shards. If a proxy refuses one as too large, it starts again with smaller ones.
func (s *Session) saveConfigMaps(ctx context.Context, result string) error {
	err := s.saveShards(ctx, result)
	for errors.Is(err, errRetryWithSmallerParts) { // the parts don't shrink below minPartBytes, so the loop ends
		err = s.saveShards(ctx, result)
	}
	if err != nil {
		return fmt.Errorf("saving the record of manifest %q: %w", s.draft.manifest, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasUnsavedNewObjects = false
	return nil
}

// saveShards writes the first shard last, because it has the number of shards. If the run is killed in between,
// readers ignore a shard that isn't counted yet. In the other order, they would report a counted shard as lost.
func (s *Session) saveShards(ctx context.Context, result string) error {
	if err := s.saveMoved(ctx); err != nil {
		return err
	}
	shards := s.markOutdatedShards()
	for _, sh := range slices.Backward(shards) {
		if err := s.saveShard(ctx, sh, result); err != nil {
			return err
		}
	}
	return nil
}

// markOutdatedShards marks the shards whose annotations must change, even if their data doesn't. It returns all shards.
func (s *Session) markOutdatedShards() []*shard {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draft.first().dirty = true // it has the result of the run
	for _, sh := range s.draft.shards[1:] {
		if !sh.missing && sh.annotation(AnnotationMembers) != s.encodeMembers(sh) {
			sh.dirty = true
		}
	}
	return s.draft.shards
}
