package journal

import (
	"cmp"
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// lockedRecord is a Session, and the server of its history. It logs the writes.
type lockedRecord struct {
	server
	record    *state.Record
	entries   []state.Entry
	isUnsaved bool
}

type server struct {
	state.Client
	writes  []string
	readErr error
}

func (r *lockedRecord) Record() *state.Record        { return r.record }
func (r *lockedRecord) Entries() []state.Entry       { return r.entries }
func (r *lockedRecord) Hold(context.Context) error   { return nil }
func (r *lockedRecord) Client() state.Client         { return &r.server }
func (r *lockedRecord) Describe(state.RunInfo)       {}
func (r *lockedRecord) SetOrigin(state.Origin)       {}
func (r *lockedRecord) Announce(map[object.Ref]bool) { r.log("announce") }
func (r *lockedRecord) Result() string               { return "" }
func (r *lockedRecord) Pending(bool) bool            { return r.isUnsaved }
func (r *lockedRecord) IsEmpty() bool                { return len(r.entries) == 0 }

func (r *lockedRecord) Delete(context.Context) error {
	r.log("delete-record")
	return nil
}

func (s *server) log(write string) { s.writes = append(s.writes, write) }

func (s *server) Get(_ context.Context, m cluster.Mapping, _, name string) (*unstructured.Unstructured, error) {
	return nil, cmp.Or[error](s.readErr, apierrors.NewNotFound(m.GVR.GroupResource(), name))
}

func (s *server) Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error) {
	return s.Update(ctx, m, body, o)
}

func (s *server) Update(_ context.Context, _ cluster.Mapping, body map[string]any, _ cluster.WriteOptions) (*unstructured.Unstructured, error) {
	s.log("history")
	return &unstructured.Unstructured{Object: body}, nil
}

func (s *server) Delete(context.Context, cluster.Mapping, string, string, cluster.DeleteOptions) error {
	s.log("delete-history")
	return nil
}

func newChange(name string, op plan.Op) *plan.Object {
	desired := object.Object{Body: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name}}}
	o := &plan.Object{Manifest: "web", Op: op, Ref: desired.Ref(), Key: state.KeyOf("web", desired), ContentHash: "new"}
	if op != plan.OpDelete {
		o.Desired = desired
	}
	return o
}

func beginFirstApply(t *testing.T, session *lockedRecord, remarks *plan.Findings) *Journal {
	t.Helper()
	session.record = &state.Record{Manifest: "web"}
	m := plan.Manifest{Name: "web", Record: session.record}
	p := &plan.Plan{Manifests: []plan.Manifest{m}, Objects: []*plan.Object{newChange("a", plan.OpCreate)}}
	it := NewIntent(p, m, state.RunInfo{}, mask.Hasher{})
	return Begin(t.Context(), Run{Plan: p, Sessions: map[string]Session{"web": session}}, map[string]*Intent{"web": &it}, remarks)
}

func TestIntentIsStoredBeforeTheRecordAndTheResultAfterIt(t *testing.T) {
	done := apply.Result{HasStarted: true, Succeeded: map[string]bool{"web": true}}
	forbidden := server{readErr: apierrors.NewForbidden(schema.GroupResource{}, "", assert.AnError)}
	for name, c := range map[string]struct {
		session lockedRecord
		outcome apply.Result
		writes  string
		result  history.Result
	}{
		"success":           {outcome: done, writes: "history announce history", result: history.Done},
		"failure":           {outcome: apply.Result{HasStarted: true}, writes: "history announce history", result: history.Failed},
		"unsaved record":    {session: lockedRecord{isUnsaved: true}, outcome: done, writes: "history announce", result: history.Running},
		"no start":          {writes: "history announce delete-history", result: history.Running},
		"forbidden history": {session: lockedRecord{server: forbidden}, outcome: done, writes: "announce"},
	} {
		var remarks plan.Findings
		j := beginFirstApply(t, &c.session, &remarks)
		j.StoreIntents()
		j.MarkEnd(c.outcome)
		j.Finish(t.Context())

		assert.Equal(t, c.writes, strings.Join(c.session.writes, " "), name)
		if c.result == "" {
			assert.Equal(t, 1, remarks.Count(plan.TypeHistory), name)
			continue
		}
		assert.Empty(t, remarks, name)
		assert.Equal(t, c.result, j.Histories()["web"].History().Revisions[0].Result, name)
	}
}

func TestRecordIsDeletedAfterItsHistory(t *testing.T) {
	session := &lockedRecord{}
	j := beginFirstApply(t, session, &plan.Findings{})
	deleted, _, err := j.DeleteRecords(t.Context(), []string{"web"})
	require.NoError(t, err)
	j.Finish(t.Context())

	assert.Equal(t, []string{"web"}, deleted)
	assert.Equal(t, []string{"history", "announce", "delete-history", "delete-record"}, session.writes)
}
