package history

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	// MaxBytes limits the compressed history. Only the protected revisions can exceed it. They then
	// continue in further Secrets.
	MaxBytes = 900 << 10
	// minPartBytes is the smallest size that the parts shrink to if a proxy refuses them.
	minPartBytes = 16 << 10
	// maxPartNumber limits the requests for a huge history, or for one with a damaged annotation.
	maxPartNumber = 200

	dataKey = "history"
	// annotationParts lists the numbers of the Secrets in which the document continues.
	annotationParts = "tazuna.pepabo.com/parts"
	// annotationLastPart is the highest number that a Secret can have, including those that a killed
	// run has left.
	annotationLastPart = "tazuna.pepabo.com/last-part"
)

// secret reads and writes the Secrets of one history. A document gets new further parts at each
// write, so the write of the first Secret replaces the document at once.
type secret struct {
	client state.Client
	record *state.Record
	// manifest is the name under which the record is stored.
	manifest  string
	partBytes int
	// first is the first Secret as it was last read or written; nil if it doesn't exist.
	first *unstructured.Unstructured
	// parts and lastPart are the values of the annotations.
	parts    []int
	lastPart int
	// packed is the document in the cluster.
	packed []byte
	// others has the histories of the record's neighbours.
	others map[string]document
}

func newSecret(client state.Client, rec *state.Record) *secret {
	s := &secret{client: client, record: rec, manifest: rec.Address().Name(), partBytes: MaxBytes}
	if rec.PartBytes > 0 {
		s.partBytes = min(rec.PartBytes, MaxBytes)
	}
	return s
}

func secrets() cluster.Mapping {
	return cluster.Mapping{
		GVK:        corev1.SchemeGroupVersion.WithKind("Secret"),
		GVR:        corev1.SchemeGroupVersion.WithResource("secrets"),
		Namespaced: true,
	}
}

// name returns the name of a part. The first one has number 0.
func (s *secret) name(part int) string {
	if part == 0 {
		return state.HistoryName(s.manifest)
	}
	return state.HistoryName(s.manifest) + "." + strconv.Itoa(part)
}

// read returns the stored history; an empty one if the Secret is missing.
func (s *secret) read(ctx context.Context) (*History, error) {
	h := newHistory(s.record)
	own, err := s.readOwn(ctx)
	if own != nil {
		h, err = own.toHistory(s.record)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the history in Secret %s/%s: %w", s.record.RecordNamespace.String(), s.name(0), err)
	}
	return h, nil
}

// readOwn returns the record's part of the document, or nil.
func (s *secret) readOwn(ctx context.Context) (*document, error) {
	err := s.fetch(ctx)
	if err != nil {
		return nil, err
	}
	if len(s.packed) == 0 {
		return nil, nil
	}
	d, err := decode(s.packed)
	if err != nil {
		return nil, err
	}
	s.others = d.divide(s.record)
	own, found := s.others[s.record.Qualifier]
	delete(s.others, s.record.Qualifier)
	if !found {
		return nil, nil
	}
	return &own, nil
}

// replace writes the record's part of the document. If own is nil, it deletes that part.
func (s *secret) replace(ctx context.Context, own *document) error {
	if own == nil && len(s.others) == 0 {
		return s.delete(ctx)
	}
	packed, err := s.join(own)
	if err != nil {
		return err
	}
	return s.write(ctx, packed)
}

func (s *secret) fetch(ctx context.Context) (err error) {
	s.first, err = s.get(ctx, 0)
	if s.first == nil {
		return err
	}
	last, _ := strconv.Atoi(s.first.GetAnnotations()[annotationLastPart]) // 0 if it is missing
	s.lastPart = min(last, maxPartNumber)
	s.packed = readData(s.first)
	for text := range strings.FieldsSeq(s.first.GetAnnotations()[annotationParts]) {
		part, err := strconv.Atoi(text)
		if err != nil || part < 1 || part > s.lastPart || slices.Contains(s.parts, part) {
			return ErrDamaged
		}
		u, err := s.get(ctx, part)
		if err != nil {
			return err
		}
		if u == nil {
			return ErrDamaged
		}
		s.parts = append(s.parts, part)
		s.packed = append(s.packed, readData(u)...)
	}
	return nil
}

// get returns nil for a missing Secret, and an error for one that isn't part of this history.
func (s *secret) get(ctx context.Context, part int) (*unstructured.Unstructured, error) {
	u, err := s.client.Get(ctx, secrets(), s.record.RecordNamespace.String(), s.name(part))
	switch {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, err
	case u.Object["type"] != state.HistoryType || u.GetAnnotations()[state.AnnotationManifest] != s.manifest:
		return nil, errors.New("the Secret has another type or belongs to another manifest")
	}
	return u, nil
}

func readData(u *unstructured.Unstructured) []byte {
	text, _, _ := unstructured.NestedString(u.Object, "data", dataKey)
	data, _ := base64.StdEncoding.DecodeString(text) // the server only returns base64
	return data
}

// write replaces the document.
func (s *secret) write(ctx context.Context, packed []byte) error {
	chunks := slices.Collect(slices.Chunk(packed, s.partBytes))
	parts, err := s.reserveParts(ctx, len(chunks)-1)
	if err != nil {
		return err
	}
	for i, part := range parts {
		live, err := s.get(ctx, part)
		if err == nil {
			_, err = s.put(ctx, part, live, chunks[i+1], nil)
		}
		if err != nil {
			return err
		}
	}
	if err := s.putFirst(ctx, chunks[0], parts); err != nil {
		return err
	}
	s.packed = packed
	return s.deleteUnusedParts(ctx)
}

// reserveParts returns unused numbers. It notes them in the first Secret before any such part exists.
func (s *secret) reserveParts(ctx context.Context, count int) (parts []int, err error) {
	for part := 1; len(parts) < count; part++ {
		if !slices.Contains(s.parts, part) {
			parts = append(parts, part)
		}
	}
	switch {
	case count == 0:
		return nil, nil
	case parts[count-1] > maxPartNumber:
		return nil, errors.New("the replaced objects are too large")
	}
	s.lastPart = max(s.lastPart, parts[count-1])
	var data []byte
	if s.first != nil {
		data = readData(s.first)
	}
	return parts, s.putFirst(ctx, data, s.parts)
}

func (s *secret) putFirst(ctx context.Context, data []byte, parts []int) error {
	var annotations map[string]string
	if s.lastPart > 0 {
		annotations = map[string]string{
			annotationParts:    strings.Trim(fmt.Sprint(parts), "[]"),
			annotationLastPart: strconv.Itoa(s.lastPart),
		}
	}
	u, err := s.put(ctx, 0, s.first, data, annotations)
	if err == nil {
		s.first = u
		s.parts = parts
	}
	return err
}

// put creates a part if live is nil, and otherwise replaces that version of it.
func (s *secret) put(
	ctx context.Context, part int, live *unstructured.Unstructured, data []byte, annotations map[string]string,
) (*unstructured.Unstructured, error) {
	u := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": state.HistoryType,
		"metadata": map[string]any{"name": s.name(part), "namespace": s.record.RecordNamespace.String()},
		"data":     map[string]any{dataKey: base64.StdEncoding.EncodeToString(data)},
	}}
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[state.AnnotationManifest] = s.manifest
	u.SetAnnotations(annotations)
	options := cluster.WriteOptions{Manager: "tazuna"}
	if live == nil {
		return s.client.Create(ctx, secrets(), u.Object, options)
	}
	u.SetUID(live.GetUID())
	u.SetResourceVersion(live.GetResourceVersion())
	u.SetLabels(live.GetLabels())
	return s.client.Update(ctx, secrets(), u.Object, options)
}

func (s *secret) deleteUnusedParts(ctx context.Context) error {
	for part := s.lastPart; part > 0; part-- {
		if slices.Contains(s.parts, part) {
			continue
		}
		if err := s.deletePart(ctx, part); err != nil {
			return err
		}
		if part == s.lastPart {
			s.lastPart--
		}
	}
	return nil
}

// delete deletes the first Secret last, since it has the numbers of the others.
func (s *secret) delete(ctx context.Context) error {
	if s.first == nil {
		return nil
	}
	s.parts = nil
	if err := s.deleteUnusedParts(ctx); err != nil {
		return err
	}
	if err := s.deletePart(ctx, 0); err != nil {
		return err
	}
	s.first = nil
	s.packed = nil
	return nil
}

func (s *secret) deletePart(ctx context.Context, part int) error {
	err := s.client.Delete(ctx, secrets(), s.record.RecordNamespace.String(), s.name(part), cluster.DeleteOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
