package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// ResultDone is the Result of a run that succeeded.
const ResultDone = "done"

// ResultUndone is the Result of a run that failed and was rolled back.
const ResultUndone = "undone"

// ResultPartial is the Result of a run that applied only some of the changes.
const ResultPartial = "partial"

// ResultInterrupted is the Result of a failed run whose rollback didn't end.
const ResultInterrupted = "interrupted"

// ResultFailed is the Result of a run that didn't complete.
const ResultFailed = "failed"

// Save writes the changes since the last save: the bodies first, then the ConfigMaps with their
// hashes. Without changes it makes no request. final is for the end of a successful run. It also
// writes m, with the current time if m has none. After an error Save may be called again.
//
// If the bodies can't be saved, that is a note, not an error. If another user has written the
// record in the meantime, the error is a *MovedError, and nothing is overwritten.
func (s *Session) Save(ctx context.Context, final bool, m Metadata) error {
	s.saving.Lock()
	defer s.saving.Unlock()
	if !s.Pending(final) {
		return nil
	}
	if err := s.holdLock(ctx); err != nil {
		return err
	}
	s.saveBodies(ctx, final)
	if final {
		if m.LastSyncedAt.IsZero() {
			m.LastSyncedAt = s.store.clock().Now()
		}
		s.mu.Lock()
		first := s.draft.first()
		s.metadata = Metadata{m.GitCommitHash, m.LastSyncedAt.UTC().Truncate(time.Second)}
		first.put(metadataKey, encodeMetadata(m, first.data[metadataKey]))
		s.mu.Unlock()
	}
	if err := s.saveConfigMaps(ctx, s.result(final)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.announced = false
	s.failed = false
	if final {
		s.touched = false
	}
	return nil
}

// Pending reports whether Save would write anything.
func (s *Session) Pending(final bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.draft.dirty() ||
		s.bodiesDirty ||
		s.announced ||
		s.failed ||
		(final && (s.touched || !s.isSaved(s.renderingsToSave(true))))
}

// holdLock checks the lock before a save. If the server was unavailable for longer than the TTL,
// this run still holds the lock unless another run took it over.
func (s *Session) holdLock(ctx context.Context) error {
	if s.lease.alive() == nil {
		return nil
	}
	if err := s.lease.renew(ctx, func() bool { return s.lease.alive() != nil }); err != nil {
		return s.lease.alive()
	}
	return nil
}

// saveConfigMaps writes the changed shards. It starts again with smaller ones if a proxy refuses one.
func (s *Session) saveConfigMaps(ctx context.Context, result string) error {
	err := s.saveShards(ctx, result)
	for errors.Is(err, errRetryWithSmallerParts) { // ends at minPartBytes
		err = s.saveShards(ctx, result)
	}
	if err != nil {
		return fmt.Errorf("saving the record of manifest %q: %w", s.draft.manifest, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun = false
	return nil
}

// saveShards always writes the first shard, and last: it has the number of shards. A shard that
// isn't counted yet does no harm, but a missing one would look lost.
func (s *Session) saveShards(ctx context.Context, result string) error {
	if err := s.saveMoved(ctx); err != nil {
		return err
	}
	s.mu.Lock()
	s.draft.first().dirty = true
	shards := s.draft.shards
	for _, sh := range shards[1:] {
		sh.dirty = sh.dirty || (!sh.missing && sh.annotation(AnnotationMembers) != s.encodeMembers(sh))
	}
	s.mu.Unlock()
	for _, sh := range slices.Backward(shards) {
		if err := s.saveShard(ctx, sh, result); err != nil {
			return err
		}
	}
	return nil
}

// result returns the result that the caller has set, or a default.
func (s *Session) result(final bool) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.info.Result == ResultPartial && s.hasFailure:
		return ResultFailed
	case s.info.Result != "":
		return s.info.Result
	case final:
		return ResultDone
	default:
		return ResultFailed
	}
}

// saveShard writes one ConfigMap if it changed.
func (s *Session) saveShard(ctx context.Context, sh *shard, result string) error {
	for {
		s.mu.Lock()
		if !sh.dirty {
			s.mu.Unlock()
			return nil
		}
		sh.dirty = false // later changes belong to the next save
		isNew := sh.live == nil
		data := maps.Clone(sh.data)
		body := s.render(sh, result)
		s.mu.Unlock()

		u, err := s.send(ctx, isNew, body)
		if apierrors.IsConflict(err) || apierrors.IsNotFound(err) || apierrors.IsAlreadyExists(err) {
			u, err = s.resolveConflict(ctx, sh, data)
		}
		s.mu.Lock()
		if err != nil {
			sh.dirty = true
			if apierrors.IsRequestEntityTooLargeError(err) && s.draft.shrink(sh.cost) {
				s.draft.split()
				err = errRetryWithSmallerParts
			}
			s.mu.Unlock()
			return err
		}
		if u != nil {
			sh.accept(u)
		}
		s.mu.Unlock()
	}
}

// send makes the request.
func (s *Session) send(ctx context.Context, isNew bool, body map[string]any) (*unstructured.Unstructured, error) {
	if isNew {
		u, _, err := s.store.RecordNamespace.create(ctx, s.store.Client, configMaps(), body)
		return u, err
	}
	return s.store.Client.Update(ctx, configMaps(), body, cluster.WriteOptions{Manager: fieldManager})
}

// resolveConflict handles a ConfigMap in an unexpected version. If it has the data that this run
// sent, the response to an earlier write was lost, and the ConfigMap is returned. If it is a shard
// that the record didn't count, its entries are added to the draft, and nil is returned. The same holds
// for a new mark of "state lock". Otherwise another user wrote it, which is an error.
func (s *Session) resolveConflict(
	ctx context.Context, sh *shard, sent map[string]string,
) (*unstructured.Unstructured, error) {
	u, err := s.store.Client.Get(ctx, configMaps(), s.store.RecordNamespace.String(), sh.name)
	if apierrors.IsNotFound(err) {
		return nil, s.store.RecordNamespace.movedError(s.draft.manifest, sh, nil)
	}
	if err != nil {
		return nil, err
	}
	found := readShard(sh.index, u)
	s.mu.Lock()
	defer s.mu.Unlock()
	if sh.hasOnlyOtherFreezes(u) && sh.live.GetResourceVersion() != u.GetResourceVersion() {
		sh.accept(u)
		sh.dirty = true
		return nil, nil
	}
	if lastRun(u).Session == s.lease.session && maps.Equal(found.data, sent) {
		return u, nil
	}
	owner := u.GetAnnotations()[AnnotationManifest]
	if sh.index > 0 && sh.live == nil && owner == s.draft.manifest {
		s.draft.merge(sh, found)
		return nil, nil
	}
	return nil, s.store.RecordNamespace.movedError(s.draft.manifest, sh, u)
}

// render returns the ConfigMap to send. It keeps labels and annotations of other tools.
func (s *Session) render(sh *shard, result string) map[string]any {
	u := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap",
		"metadata": map[string]any{"name": sh.name, "namespace": s.store.RecordNamespace.String()},
	}}
	if sh.live != nil {
		u = sh.live.DeepCopy()
	}
	data := make(map[string]any, len(sh.data))
	for key, value := range sh.data {
		data[key] = value
	}
	u.Object["data"] = data

	annotations := u.GetAnnotations()
	labels := u.GetLabels()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[AnnotationManifest] = s.draft.manifest
	annotations[AnnotationLastRun] = s.run(result).encode()
	s.describeOwner(sh, result, annotations)
	if sh.index == 0 {
		labels = s.describeRecord(sh, result, labels, annotations)
	}
	u.SetAnnotations(annotations)
	u.SetLabels(labels)
	return u.Object
}

// describeOwner sets the annotations that say whose record a ConfigMap has, and that record's facts.
func (s *Session) describeOwner(sh *shard, result string, annotations map[string]string) {
	rec := s.record
	own := facts{
		LastRun:          s.run(result),
		Commit:           s.metadata.GitCommitHash,
		SyncedAt:         s.metadata.LastSyncedAt,
		DeleteHooks:      rec.DeleteHooks,
		IsUnclear:        rec.IsUnclear,
		DefaultNamespace: cmp.Or(s.info.DefaultNamespace, rec.DefaultNamespace),
		NamespaceOrigin:  cmp.Or(s.info.NamespaceOrigin, rec.NamespaceOrigin),
		FieldManager:     cmp.Or(s.info.FieldManager, rec.FieldManager),
		Source:           cmp.Or(s.info.Source, rec.Source),
		IsInstallation:   rec.Qualifier != "" && *cmp.Or(s.info.IsInstallation, &rec.IsInstallation),
	}
	own.CreatedNamespaces = rec.CreatedNamespaces
	if s.info.CreatedNamespaces != nil {
		own.CreatedNamespaces = s.info.CreatedNamespaces
	}
	own.ChartDefinitions = rec.ChartDefinitions
	if s.info.ChartDefinitions != nil {
		own.ChartDefinitions = s.info.ChartDefinitions
	}
	if s.info.DeleteHooks != nil {
		own.DeleteHooks = s.info.DeleteHooks
	}
	values := map[string]string{AnnotationMembers: s.encodeMembers(sh), AnnotationEnvironment: ""}
	if values[AnnotationMembers] == "" {
		values[AnnotationEnvironment] = rec.Qualifier
	}
	if rec.name != "" {
		values[AnnotationRecordOf] = rec.Manifest
	}
	if sh.index == 0 {
		values[AnnotationEnvironments] = s.encodeFacts(own)
		values[AnnotationDeleteHooks] = encodeDeleteHooks(own.DeleteHooks)
		values[annotationFreezes] = s.encodeFreezes(sh)
		values[AnnotationCreatedNamespaces] = encodeCreatedNamespaces(own.CreatedNamespaces)
		values[AnnotationChartDefinitions] = strings.Join(own.ChartDefinitions, ",")
		values[AnnotationSource] = own.Source
		values[AnnotationInstallation] = ""
		if own.IsInstallation && values[AnnotationEnvironments] == "" {
			values[AnnotationInstallation] = "true"
		}
		values[AnnotationDefaultNamespace] = own.DefaultNamespace
		values[AnnotationNamespaceOrigin] = string(own.NamespaceOrigin)
		values[AnnotationFieldManager] = own.FieldManager
	}
	for name, value := range values {
		annotations[name] = value
		if value == "" {
			delete(annotations, name)
		}
	}
}

// describeRecord sets the labels and annotations of the first ConfigMap, which describe the
// complete record.
func (s *Session) describeRecord(sh *shard, result string, labels, annotations map[string]string) map[string]string {
	set := func(name, value string, wanted bool) {
		delete(annotations, name)
		if wanted {
			annotations[name] = value
		}
	}
	count := s.draft.count()
	set(AnnotationShards, strconv.Itoa(count), count > 1)
	set(AnnotationPartSize, strconv.Itoa(s.draft.partSize), s.draft.partSize > 0)
	hidden := s.hiddenAnnotation(result == ResultRunning)
	set(AnnotationHiddenValues, hidden, hidden != "")
	found := s.foundAnnotation()
	set(AnnotationFoundByLabel, found, found != "")
	id, parent := s.store.RecordNamespace.parentMetadata(sh.name, s.store.Identity.ToolVersion, s.draft.keys())
	for _, name := range []string{ToolingAnnotation, GroupKindsAnnotation, NamespacesAnnotation} {
		value, wanted := parent[name]
		set(name, value, wanted)
	}
	labels = maps.Clone(labels)
	if labels == nil {
		labels = map[string]string{}
	}
	delete(labels, ParentIDLabel)
	maps.Copy(labels, id)
	if s.info.Project != "" && s.record.name != "" {
		annotations[ProjectLabel] = s.info.Project
	} else if s.info.Project != "" {
		labels[ProjectLabel] = s.info.Project
	}
	return labels
}

// run describes this run for the annotation.
func (s *Session) run(result string) Run {
	who := s.store.Identity
	run := s.inherited
	if run.Time.IsZero() {
		run = Run{
			User:        who.User,
			Host:        who.Host,
			PID:         who.PID,
			ToolVersion: who.ToolVersion,
			Operation:   s.operation,
			Time:        s.store.clock().Now().UTC().Truncate(time.Second),
			PlanDigest:  s.info.PlanDigest,
			Result:      result,
			IsCancelled: result != ResultDone && result != ResultRunning && s.isCancelled(),
			Origin:      s.origin,
			Earlier:     s.record.LastRun.keepFor(s.origin),
		}
		run.HasFailedChanges = s.keepsFailedChanges(result)
	}
	run.Session = s.lease.session
	run.ListsHidden = s.listsHidden()
	run.Environment = s.record.Qualifier
	run.Format = currentFormat
	run.OldCopy = s.oldCopy
	run.TypedNamespaces = s.record.listTypedNamespaces(s.info.IgnoredNamespace, result)
	run.OutdatedUIDs = s.listOutdatedUIDs()
	return run
}
