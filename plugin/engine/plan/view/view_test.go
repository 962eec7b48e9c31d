package view_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// stubCluster has objects, or fails each list.
type stubCluster struct {
	pods.Client
	live  []object.Object
	err   error
	lists int
}

func (*stubCluster) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	return cluster.Mapping{GVK: gk.WithVersion(version), Namespaced: true}, nil
}

func (s *stubCluster) List(_ context.Context, m cluster.Mapping, _ cluster.ListOptions) (out []*unstructured.Unstructured, _ error) {
	s.lists++
	for _, live := range s.live {
		if live.Ref().GroupKind() == m.GVK.GroupKind() {
			out = append(out, &unstructured.Unstructured{Object: live.Body})
		}
	}
	return out, s.err
}

func pod(name, metadata, status string) string {
	return fmt.Sprintf(`---
{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: x, labels: {app: web}, %s}, status: {%s},
  spec: {containers: [{name: app, envFrom: [{configMapRef: {name: settings}}]}]}}
`, name, metadata, status)
}

const (
	settings = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: x}, data: {a: b}}\n"
	service  = "---\n{apiVersion: v1, kind: Service, metadata: {name: web, namespace: x}, spec: {selector: {app: web}}}\n"
)

func listNames[T interface{ GetName() string }](all []T) (names []string) {
	for _, one := range all {
		names = append(names, one.GetName())
	}
	return names
}

func TestEachQuestionCountsTheNamedPods(t *testing.T) {
	const ready = `phase: Running, conditions: [{type: Ready, status: "True"}]`
	stub := &stubCluster{live: fixture.Objects(t, pod("ready", "", ready)+
		pod("pending", "", "phase: Pending")+
		pod("terminating", `deletionTimestamp: "2026-01-01T00:00:00Z"`, ready)+
		pod("evicted", "", "phase: Failed")+
		pod("done", "", "phase: Succeeded"))}
	v := view.New(pods.NewReader(stub), &plan.Plan{})
	assert.Zero(t, stub.lists)
	web := fixture.Objects(t, service)[0]
	for counted, wanted := range map[view.Counted][]string{
		view.Active:         {"pending", "ready"},
		view.Ready:          {"ready"},
		view.Unfinished:     {"pending", "ready", "terminating"},
		view.ActiveOrFailed: {"evicted", "pending", "ready"},
	} {
		selected, err := v.FindSelected(t.Context(), web.Ref(), web.Body, counted)
		require.NoError(t, err)
		assert.Equal(t, wanted, listNames(selected))
		users, err := v.FindUsers(t.Context(), fixture.Objects(t, settings)[0].Ref(), counted)
		require.NoError(t, err)
		assert.Equal(t, wanted, listNames(users))
	}
	assert.Equal(t, 1, stub.lists)
}

func TestReadsAreForbiddenFailedOrAbsent(t *testing.T) {
	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "configmaps"}, "", errors.New("no right"))
	failed := errors.New("timeout")
	for readErr, wanted := range map[error]view.Gaps{nil: {}, forbidden: {Forbidden: forbidden}, failed: {Failed: failed}} {
		v := view.New(pods.NewReader(&stubCluster{err: readErr}), &plan.Plan{})
		asked := v.Fork()
		body, err := asked.FindBefore(t.Context(), fixture.Objects(t, settings)[0].Ref())
		assert.Nil(t, body)
		assert.Equal(t, readErr, err)
		assert.Equal(t, wanted, asked.Gaps())
		assert.Zero(t, v.Gaps(), "it has asked nothing")
	}
}

func TestNewViewShowsAChangedPlanWithoutARequest(t *testing.T) {
	stub := &stubCluster{live: fixture.Objects(t, settings)}
	reader := pods.NewReader(stub)
	p := &plan.Plan{Objects: []*plan.Object{{Ref: stub.live[0].Ref(), Op: plan.OpDelete, Live: stub.live[0].Body}}}
	after, err := view.New(reader, p).ListAfter(t.Context(), kinds.ConfigMap, "x")
	require.NoError(t, err)
	assert.Empty(t, after)

	p.Objects = nil // a guard keeps the object
	after, err = view.New(reader, p).ListAfter(t.Context(), kinds.ConfigMap, "x")
	require.NoError(t, err)
	assert.Len(t, after, 1)
	assert.Equal(t, 1, stub.lists)
}

func TestNewNamespaceIsEmptyWithoutARequest(t *testing.T) {
	stub := &stubCluster{err: errors.New("timeout")}
	p := &plan.Plan{Objects: []*plan.Object{{Ref: object.Ref{Kind: "Namespace", Name: "x"}, Op: plan.OpCreate}}}
	all, err := view.New(pods.NewReader(stub), p).ListPods(t.Context(), "x", view.Active)
	require.NoError(t, err)
	assert.Empty(t, all)
	assert.Zero(t, stub.lists)
}
