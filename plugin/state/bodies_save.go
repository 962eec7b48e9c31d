package state

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// bodiesType distinguishes these Secrets from those with credentials.
const bodiesType = "tazuna.pepabo.com/record"

// saveBodies writes the bodies if they changed. They are a cache, so an error is only a note.
func (s *Session) saveBodies(ctx context.Context, final bool) {
	s.mu.Lock()
	renderings := s.renderingsToSave(final)
	dirty := s.hasUnsavedBodies || !s.isSaved(renderings)
	entries := s.listBodies()
	s.hasUnsavedBodies = false
	s.mu.Unlock()
	if !dirty {
		return
	}
	err := s.writeBodies(ctx, entries, renderings)
	for errors.Is(err, errRetryWithSmallerParts) { // ends at minPartBytes
		err = s.writeBodies(ctx, entries, renderings)
	}
	if err != nil {
		why := err.Error()
		if apierrors.IsForbidden(err) && strings.Contains(why, " cannot ") { // a quota or a policy gives its own reason
			why = "this user may not write it"
		}
		s.addNotes(fmt.Sprintf("the last-applied bodies could not be saved in Secret %s/%s, so the next diff will be less precise: %s",
			s.store.RecordNamespace.String(), BodiesName(s.draft.manifest), why))
		s.mu.Lock()
		s.hasUnsavedBodies = true // a later save of this run tries again
		s.mu.Unlock()
	}
}

// writeBodies writes the Secrets that differ from those in the cluster.
func (s *Session) writeBodies(ctx context.Context, entries []Entry, renderings []Rendering) error {
	packed, notes, err := encodeBodies(entries, s.draft.maxBodiesBytes())
	if err != nil {
		return err
	}
	s.addNotes(notes...)
	s.mu.Lock()
	stored := s.listRenderings(renderings)
	isSaved := s.isSaved(renderings)
	s.mu.Unlock()
	if len(packed) == 0 && len(stored) > 0 { // a chart of only hooks
		packed = [][]byte{packNoEntries()}
	}
	changed := len(packed) != len(s.parts) || !isSaved
	for len(s.parts) < len(packed) {
		s.parts = append(s.parts, bodyPart{})
	}
	for i := len(packed) - 1; i >= 0; i-- { // the first Secret is written last, since it holds the number of Secrets
		part := s.parts[i]
		if part.live != nil && bytes.Equal(part.packed, packed[i]) && !(i == 0 && changed) {
			continue
		}
		u, err := s.writePart(ctx, i, len(packed), packed[i], stored)
		if apierrors.IsRequestEntityTooLargeError(err) && s.shrink(len(packed[i])) {
			return errRetryWithSmallerParts
		}
		if err != nil {
			return err
		}
		s.parts[i] = bodyPart{live: u, packed: packed[i]}
	}
	s.mu.Lock()
	s.savedRenderings = renderings
	s.mu.Unlock()
	return s.removeParts(ctx, len(packed))
}

func (s *Session) shrink(refusedBytes int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.draft.shrink(refusedBytes)
}

// writePart writes one Secret, even if that overwrites the version of another run. This is safe,
// since bodies that don't match the ConfigMap are ignored.
func (s *Session) writePart(
	ctx context.Context, i, count int, packed []byte, renderings []storedRendering,
) (*unstructured.Unstructured, error) {
	live := s.parts[i].live
	const attempts = 3
	for attempt := 1; attempt <= attempts; attempt++ {
		u, err := s.sendPart(ctx, live, s.renderPart(i, count, packed, renderings, live))
		switch {
		case apierrors.IsInternalError(err) && attempt < attempts: // if it was written, the next attempt has a conflict
		case apierrors.IsNotFound(err):
			live = nil
		case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err):
			live, err = s.foreignPart(ctx, i)
			if err != nil {
				return nil, err
			}
		default:
			return u, err
		}
	}
	return nil, fmt.Errorf("other writers keep changing the Secret")
}

func (s *Session) sendPart(
	ctx context.Context, live *unstructured.Unstructured, body map[string]any,
) (*unstructured.Unstructured, error) {
	if live == nil {
		u, _, err := s.store.RecordNamespace.create(ctx, s.store.Client, secrets(), body)
		return u, err
	}
	return s.store.Client.Update(ctx, secrets(), body, cluster.WriteOptions{Manager: fieldManager})
}

// foreignPart reads a Secret that another run has changed. A Secret that doesn't belong to this
// record is an error.
func (s *Session) foreignPart(ctx context.Context, i int) (*unstructured.Unstructured, error) {
	u, err := s.store.Client.Get(ctx, secrets(), s.store.RecordNamespace.String(), shardName(BodiesName(s.draft.manifest), i))
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	owner := u.GetAnnotations()[AnnotationManifest]
	if owner != s.draft.manifest {
		return nil, fmt.Errorf("it belongs to manifest %q", owner)
	}
	return u, nil
}

// renderPart returns the Secret to send.
func (s *Session) renderPart(
	i, count int, packed []byte, renderings []storedRendering, live *unstructured.Unstructured,
) map[string]any {
	u := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": bodiesType,
		"metadata": map[string]any{
			"name":      shardName(BodiesName(s.draft.manifest), i),
			"namespace": s.store.RecordNamespace.String(),
		},
	}}
	if live != nil {
		u.SetUID(live.GetUID())
		u.SetResourceVersion(live.GetResourceVersion())
		u.SetLabels(live.GetLabels())
		kind, _, _ := unstructured.NestedString(live.Object, "type")
		if kind != "" {
			u.Object["type"] = kind // the type is immutable
		}
	}
	annotations := map[string]string{AnnotationManifest: s.draft.manifest}
	if i == 0 && count > 1 {
		annotations[AnnotationShards] = strconv.Itoa(count)
	}
	u.SetAnnotations(annotations)
	data := map[string]any{bodiesDataKey: base64.StdEncoding.EncodeToString(packed)}
	if i == 0 && len(renderings) > 0 {
		data[renderingsDataKey] = encodeRenderings(renderings)
	}
	u.Object["data"] = data
	return u.Object
}

// removeParts deletes the Secrets after the first count.
func (s *Session) removeParts(ctx context.Context, count int) error {
	for i := len(s.parts) - 1; i >= count; i-- {
		name := shardName(BodiesName(s.draft.manifest), i)
		err := s.store.Client.Delete(ctx, secrets(), s.store.RecordNamespace.String(), name, cluster.DeleteOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
		s.parts = s.parts[:i]
	}
	return nil
}
