package history

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

var errKilled = errors.New("killed")

// server keeps objects by name. The scripts named history test the same against a real server.
type server struct {
	state.Client
	objects map[string]*unstructured.Unstructured
	// mu guards requests, since the parts of a record are read together.
	mu       sync.Mutex
	requests int
	// killAt is the number of the first request that fails, or 0. maxBytes refuses larger data, unless it is 0.
	killAt, maxBytes int
}

func (s *server) count() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.requests++; s.killAt > 0 && s.requests >= s.killAt {
		return errKilled
	}
	return nil
}

func (s *server) Get(_ context.Context, m cluster.Mapping, _, name string) (*unstructured.Unstructured, error) {
	if err := s.count(); err != nil {
		return nil, err
	}
	if s.objects[name] == nil {
		return nil, apierrors.NewNotFound(m.GVR.GroupResource(), name)
	}
	return s.objects[name].DeepCopy(), nil
}

func (s *server) Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error) {
	return s.Update(ctx, m, body, o)
}

func (s *server) Update(_ context.Context, m cluster.Mapping, body map[string]any, _ cluster.WriteOptions) (*unstructured.Unstructured, error) {
	u := (&unstructured.Unstructured{Object: body}).DeepCopy()
	old := s.objects[u.GetName()]
	switch err := s.count(); {
	case err != nil:
		return nil, err
	case s.maxBytes > 0 && len(readData(u)) > s.maxBytes:
		return nil, apierrors.NewRequestEntityTooLargeError("proxy")
	case old != nil && old.GetResourceVersion() != u.GetResourceVersion():
		return nil, apierrors.NewConflict(m.GVR.GroupResource(), u.GetName(), nil)
	}
	version, _ := strconv.Atoi(u.GetResourceVersion())
	u.SetResourceVersion(strconv.Itoa(version + 1))
	s.objects[u.GetName()] = u
	return u.DeepCopy(), nil
}

func (s *server) Delete(_ context.Context, _ cluster.Mapping, _, name string, _ cluster.DeleteOptions) error {
	err := s.count()
	if err == nil {
		delete(s.objects, name)
	}
	return err
}

// testbed is a manifest with its record. It implements LockedRecord.
type testbed struct {
	t       *testing.T
	server  *server
	options Options
	// saved is the record in the cluster, and current has the entries of the active run.
	saved   *state.Record
	current []state.Entry
}

func newTestbed(t *testing.T) *testbed {
	return &testbed{
		t: t, server: &server{objects: map[string]*unstructured.Unstructured{}}, saved: &state.Record{Manifest: "shop"},
		options: Options{Marks: Marks{Hasher: mask.Hasher{Key: bytes.Repeat([]byte{7}, 32)}}},
	}
}

func (w *testbed) Record() *state.Record      { return w.saved }
func (w *testbed) Entries() []state.Entry     { return w.current }
func (w *testbed) Hold(context.Context) error { return nil }

func configMap(name string, data map[string]any) map[string]any {
	return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name, "namespace": "shop"}, "data": data}
}

// toEntries returns objects as a record has them.
func (w *testbed) toEntries(bodies ...map[string]any) (entries []state.Entry) {
	h := w.options.Hasher
	for _, body := range bodies {
		hash, err := h.Content(body)
		require.NoError(w.t, err)
		keyed, err := h.Keyed(body)
		require.NoError(w.t, err)
		entries = append(entries, state.Entry{Key: state.KeyOf(w.saved.Manifest, object.Object{Body: body}), ContentHash: hash, Body: keyed, Hidden: h.Hidden(body)})
	}
	slices.SortFunc(entries, func(a, b state.Entry) int { return state.CompareKeys(a.Key, b.Key) })
	return entries
}

// saveRecord writes the record, as a run without a history does if revision is 0.
func (w *testbed) saveRecord(revision int, result Result, entries []state.Entry) {
	rec := state.RecordOf(w.saved.Manifest, entries)
	rec.PartBytes, rec.LastRun = w.saved.PartBytes, state.Run{Result: string(result), Origin: state.Origin{Revision: revision}}
	rec.LastRun.Time = rec.LastRun.Time.AddDate(2000, 0, 0)
	w.saved = rec
}

// run applies objects. It returns the revision, and the error of a kill. Saving the record counts as a request.
func (w *testbed) run(r Revision, bodies ...map[string]any) (int, error) {
	w.server.requests, w.options.Desired = 0, nil
	for _, body := range bodies {
		w.options.Desired = append(w.options.Desired, object.Object{Body: body})
	}
	writer, err := Open(w.t.Context(), w.server, w, w.options)
	if err != nil {
		return 0, err
	}
	r.Counts.Updated, w.current = 1, w.toEntries(bodies...)
	writer.Begin(r, w.current)
	if err := errors.Join(writer.SaveBeginning(w.t.Context()), w.server.count()); err != nil {
		return writer.Number(), err
	}
	writer.MarkEnd()
	w.saveRecord(writer.Number(), r.Result, w.current)
	return writer.Number(), writer.Finish(w.t.Context(), func(stored *Revision) { stored.Result = r.Result })
}

func (w *testbed) apply(result Result, bodies ...map[string]any) {
	w.t.Helper()
	_, err := w.run(Revision{Result: result}, bodies...)
	require.NoError(w.t, err)
}

func (w *testbed) read() *History {
	w.t.Helper()
	w.server.killAt = 0
	h, err := Read(w.t.Context(), &state.Store{Client: w.server}, w.saved, mask.Hasher{Key: w.options.Hasher.Key})
	require.NoError(w.t, err)
	return h
}

// describe lists the revisions with their results.
func (w *testbed) describe() (out []string) {
	for _, r := range w.read().Revisions {
		out = append(out, fmt.Sprint(r.Number, " ", r.Result))
	}
	return out
}

// bodies returns the objects of a revision.
func (w *testbed) bodies(number int) []map[string]any {
	w.t.Helper()
	entries, err := w.read().Objects(number)
	require.NoError(w.t, err)
	return collectBodies(entries)
}

func collectBodies(entries []state.Entry) (bodies []map[string]any) {
	for _, e := range entries {
		bodies = append(bodies, e.Body)
	}
	return bodies
}

// stored returns the document in the cluster: its compressed size, and its text.
func (w *testbed) stored() (size int, text string) {
	w.t.Helper()
	s := newSecret(w.server, w.saved)
	require.NoError(w.t, s.fetch(w.t.Context()))
	unzip, err := gzip.NewReader(bytes.NewReader(s.packed))
	require.NoError(w.t, err)
	plain, err := io.ReadAll(unzip)
	require.NoError(w.t, err)
	return len(s.packed), string(plain)
}

func (w *testbed) names() []string { return slices.Sorted(maps.Keys(w.server.objects)) }

func compress(t *testing.T, text string) []byte {
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, err := io.WriteString(zip, text)
	require.NoError(t, errors.Join(err, zip.Close()))
	return packed.Bytes()
}

// load puts the objects of a file on the server, and reads the record of a manifest from them.
func (w *testbed) load(path, manifest string) {
	w.t.Helper()
	data, err := os.ReadFile(path)
	require.NoError(w.t, err)
	var objects []*unstructured.Unstructured
	require.NoError(w.t, json.Unmarshal(data, &objects))
	for _, u := range objects {
		w.server.objects[u.GetName()] = u
	}
	w.saved, err = (&state.Store{Client: w.server, LazyBodies: true}).Read(w.t.Context(), state.Address{Manifest: manifest})
	require.NoError(w.t, err)
}
