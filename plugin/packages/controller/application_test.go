package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// staleClient is a client with an outdated Application in its cache. Patches of the Application
// fail with fault.
type staleClient struct {
	client.Client
	app   api.Application
	fault error
}

func (b *staleClient) Get(_ context.Context, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	app, ok := o.(*api.Application)
	if !ok {
		return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	b.app.DeepCopyInto(app)
	return nil
}

func (b *staleClient) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	return b.fault
}

// small is a server that rejects a status with more than most bytes.
type small struct {
	staleClient
	most  int
	wrote []api.ApplicationStatus
}

func (s *small) Status() client.SubResourceWriter { return smallStatus{s: s} }

type smallStatus struct {
	client.SubResourceWriter
	s *small
}

func (w smallStatus) Patch(_ context.Context, o client.Object, _ client.Patch, _ ...client.SubResourcePatchOption) error {
	app, ok := o.(*api.Application)
	if !ok {
		return errors.New("no Application")
	}
	data, err := json.Marshal(app.Status)
	if err != nil || len(data) > w.s.most {
		return errors.Join(err, errors.New("etcdserver: request is too large"))
	}
	w.s.wrote = append(w.s.wrote, app.Status)
	return nil
}

// TestOversizedStatusOmitsLargeFields: the summary is written anyway, and the log names the missing
// parts.
func TestOversizedStatusOmitsLargeFields(t *testing.T) {
	store := status.NewStore(clock.RealClock{}, nil)
	store.SetVersion("demo.shop", "v1.0.0")
	store.Set("demo.shop", status.True(status.RequirementsMet), status.True(status.ReadyOnFilesystem), status.True(status.Loaded),
		status.True(status.Configured), status.True(status.HooksProcessed), status.True(status.Scaled))
	store.Commit("demo.shop", status.Applied{Version: "v1.0.0", Settings: map[string]any{"text": strings.Repeat("x", 100<<10)}})
	var log strings.Builder
	s := &small{most: 50 << 10}
	r := &applications{client: s, store: store, clock: clock.RealClock{}, log: slog.New(slog.NewTextHandler(&log, nil))}
	app := &api.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "shop"}, Spec: api.ApplicationSpec{PackageVersion: "v1.0.0"}}
	require.NoError(t, r.writeStatus(t.Context(), app))
	require.Len(t, s.wrote, 1)
	assert.Equal(t, api.StateReady, s.wrote[0].Summary.State)
	assert.Nil(t, s.wrote[0].LastAppliedConfiguration)
	assert.Contains(t, log.String(), "application=demo.shop")
}

// TestLongTrackingIsShortened: a shortened report keeps the operations that aren't completed, and the
// counts of all.
func TestLongTrackingIsShortened(t *testing.T) {
	all := api.Tracking{Completed: 1990, Remaining: 10}
	for i := range 2000 {
		op := api.Operation{ID: fmt.Sprint(i), Status: api.OperationCompleted}
		if i%200 == 199 {
			op.Status = api.OperationFailed
		}
		all.Report.Operations = append(all.Report.Operations, op)
	}
	short := truncateReport(all)
	assert.Len(t, short.Report.Operations, maxOperations)
	failed := 0
	for _, op := range short.Report.Operations {
		if op.Status == api.OperationFailed {
			failed++
		}
	}
	assert.Equal(t, 10, failed)
	assert.Equal(t, "1999", short.Report.Operations[maxOperations-1].ID, "the operations are in order")
	assert.Equal(t, 1990, short.Completed)
	assert.Len(t, all.Report.Operations, 2000)
	few := api.Tracking{Report: api.TrackingReport{Operations: all.Report.Operations[:3]}}
	assert.Equal(t, &few, truncateReport(few))
}

// TestFinalizersTolerateStaleCache: an outdated cache is not an error and changes
// nothing. Other errors are returned.
func TestFinalizersTolerateStaleCache(t *testing.T) {
	resource := schema.GroupResource{Group: "deckhouse.io", Resource: "applications"}
	for name, c := range map[string]struct {
		fault error
		want  string
	}{
		"changed":   {fault: apierrors.NewConflict(resource, "shop", nil)},
		"gone":      {fault: apierrors.NewNotFound(resource, "shop")},
		"forbidden": {fault: apierrors.NewForbidden(resource, "shop", nil), want: "finalizer"},
	} {
		for _, deleted := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				app := api.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "shop"}}
				if now := metav1.Now(); deleted {
					app.DeletionTimestamp, app.Finalizers = &now, []string{api.FinalizerApplication}
				}
				gauge, err := newMaintenanceGauge(prometheus.NewRegistry())
				require.NoError(t, err)
				runtime, store := newStub(), status.NewStore(clock.RealClock{}, func(string) {})
				runtime.removed["demo.shop"] = true
				store.Set("demo.shop", status.True(status.Loaded))
				stale := &staleClient{app: app, fault: c.fault}
				r := &applications{
					client: stale, uncached: stale, runtime: runtime, store: store,
					gauge: gauge, clock: clock.RealClock{}, log: slog.New(slog.DiscardHandler),
				}
				_, err = r.Reconcile(t.Context(), reconcile.Request{NamespacedName: types.NamespacedName{Namespace: "demo", Name: "shop"}})
				if c.want == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, c.want)
				}
				assert.Empty(t, runtime.updates, "nothing is installed without the finalizer")
				_, known := store.Get("demo.shop")
				assert.Equal(t, !deleted || name != "gone", known, "the status is only removed after the finalizer")
			})
		}
	}
}

// staleVersionsClient is a client with an outdated version in its cache, which no Application uses
// any more.
type staleVersionsClient struct{ client.Client }

func (staleVersionsClient) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	o.SetName("main-web-v1.0.0")
	o.SetFinalizers([]string{api.FinalizerVersionUsed})
	return nil
}

func (staleVersionsClient) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return nil
}

func (staleVersionsClient) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	return apierrors.NewConflict(schema.GroupResource{Resource: "applicationpackageversions"}, "main-web-v1.0.0", nil)
}

func TestVersionsTolerateStaleCache(t *testing.T) {
	r := &versions{client: staleVersionsClient{}, log: slog.New(slog.DiscardHandler)}
	_, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: types.NamespacedName{Name: "main-web-v1.0.0"}})
	require.NoError(t, err, "after a conflict nothing is done, otherwise the missing registry would be an error")
}

func (*staleClient) List(context.Context, client.ObjectList, ...client.ListOption) error { return nil }
