package controller

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// state checks that the summary of an Application has a state.
func state(want api.State) func(*api.Application) string {
	return func(a *api.Application) string {
		if a.Status.Summary == nil {
			return "no summary yet"
		}
		if a.Status.Summary.State != want {
			return string(a.Status.Summary.State) + ": " + a.Status.Summary.Message
		}
		return ""
	}
}

// good reports that a version is installed and healthy.
func (w *testbed) good(name, version string) {
	full := w.id + "." + name
	w.store.SetVersion(full, version)
	for _, t := range []status.Type{status.RequirementsMet, status.ReadyOnFilesystem, status.Loaded, status.Configured, status.HooksProcessed, status.Scaled} {
		w.store.Set(full, status.True(t))
	}
	w.store.Commit(full, status.Applied{Version: version, Settings: map[string]any{"replicas": int64(2)}, URLs: []api.URL{{URL: "https://shop"}}})
}

func patch(w *testbed, o client.Object, text string) {
	w.t.Helper()
	require.NoError(w.t, w.client.Patch(w.t.Context(), o, client.RawPatch(types.MergePatchType, []byte(text))))
}

func TestApplicationInstallsAndUpdates(t *testing.T) {
	w := newTestbed(t)
	web := w.id + "-web"
	w.push(web, "v1.0.0", "")
	w.push(web, "v1.1.0", "")
	w.repository()
	eventually(w, version(w, web, "v1.0.0"), isLoaded)
	eventually(w, version(w, web, "v1.1.0"), isLoaded)
	app := w.application("shop", web, "v1.0.0")
	app.Spec.Settings = &runtime.RawExtension{Raw: []byte(`{"replicas":2,"big":9007199254740993}`)}
	app.Spec.ReleaseChannel = "stable"
	w.create(app)
	full := w.id + ".shop"
	w.waitFor("the runtime has received the application", func() bool { _, ok := w.runtime.last(full); return ok })
	d, _ := w.runtime.last(full)
	assert.NotEmpty(t, d.UID)
	assert.Equal(t, Desired{
		Namespace: w.id, Name: "shop", UID: d.UID, Repository: w.id, Registry: api.RegistrySpec{Repo: w.root().Name(), Scheme: "http"},
		Package: web, Version: "v1.0.0", Format: 1, AppliedFormat: 1, Settings: map[string]any{"replicas": int64(2), "big": int64(9007199254740993)},
	}, d)
	app = eventually(w, app, state(api.StatePending))
	assert.Equal(t, []string{api.FinalizerApplication}, app.Finalizers)
	assert.Nil(t, app.Status.CurrentVersion)

	w.store.Track(full, api.Tracking{Completed: 1, Report: api.TrackingReport{Operations: []api.Operation{{Kind: "Deployment", Name: "d8a-shop-web", ID: "1"}}}})
	w.good("shop", "v1.0.0")
	app = eventually(w, app, state(api.StateReady))
	assert.Equal(t, &api.CurrentVersion{Version: "v1.0.0", Channel: "stable"}, app.Status.CurrentVersion)
	assert.Equal(t, []api.URL{{URL: "https://shop"}}, app.Status.URLs)
	assert.JSONEq(t, `{"replicas":2}`, string(app.Status.LastAppliedConfiguration.Raw))
	require.NotNil(t, app.Status.Tracking)
	assert.Equal(t, []string{}, app.Status.Tracking.Report.Operations[0].DependsOn)

	patch(w, app, `{"spec":{"packageVersion":"v1.1.0","maintenance":"NoResourceReconciliation"}}`)
	outdated := app.DeepCopy()
	app = eventually(w, app, state(api.StateUpdating))
	assert.Equal(t, "v1.0.0", app.Status.CurrentVersion.Version, "the status never shows a version before its objects are applied")
	w.waitFor("the runtime has received the new version", func() bool {
		d, _ := w.runtime.last(full)
		return d.Version == "v1.1.0" && d.Maintenance
	})
	w.good("shop", "v1.1.0")
	app = eventually(w, app, state(api.StateReady))
	assert.Empty(t, wantCondition(app.Status.Conditions, "UpdateInstalled=True"))

	late := &applications{client: w.client, store: w.store, clock: clock.RealClock{}, log: slog.New(slog.DiscardHandler)}
	require.NoError(t, late.writeStatus(t.Context(), outdated))
	require.NoError(t, w.client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
	assert.Empty(t, wantCondition(app.Status.Conditions, "UpdateInstalled=True"), "an outdated cache removes no condition")

	w.store.Set(full, status.False(status.RequirementsMet, status.ReasonDependencyNotEnabled, "dependency 'ingress' not enabled"))
	app = eventually(w, app, state(api.StateSuspended))
	assert.Empty(t, app.Status.URLs)
	assert.Equal(t, "v1.1.0", app.Status.CurrentVersion.Version)
	w.store.Set(full, status.True(status.RequirementsMet))
	eventually(w, app, state(api.StateReady))
}

func TestAutomaticUpdateWaitsForSettingsThatFit(t *testing.T) {
	w := newTestbed(t)
	web := w.id + "-web"
	w.push(web, "v1.0.0", "")
	w.pushWithSchema(web, "v1.0.1", "", "type: object\nproperties: {replicas: {type: integer, minimum: 2}}\n")
	w.repository()
	eventually(w, version(w, web, "v1.0.0"), isLoaded)
	eventually(w, version(w, web, "v1.0.1"), isLoaded)
	app := w.application("shop", web, "v1.0.0")
	app.Spec.Update, app.Spec.Settings = &api.UpdatePolicy{Mode: api.UpdateAutoPatch}, &runtime.RawExtension{Raw: []byte(`{"replicas":1}`)}
	w.create(app)
	app = eventually(w, app, state(api.StatePending))
	w.good("shop", "v1.0.0")
	app = eventually(w, app, func(a *api.Application) string { return wantCondition(a.Status.Conditions, "UpdateInstalled=False") })
	assert.Equal(t, api.StateReady, app.Status.Summary.State)
	assert.Regexp(t, "^the automatic update skips v1.0.1: .*replicas", app.Status.Summary.Message)
	assert.Equal(t, "v1.0.0", app.Status.Update.AutomaticVersion)

	patch(w, app, `{"spec":{"settings":{"replicas":2}}}`)
	w.waitFor("the runtime has received the new version", func() bool { d, _ := w.runtime.last(w.id + ".shop"); return d.Version == "v1.0.1" })
}

func TestMissingPackageIsReported(t *testing.T) {
	w := newTestbed(t)
	web := w.id + "-web"
	app := w.application("shop", web, "v1.0.0")
	w.create(app)
	message := func(text string) func(*api.Application) string {
		return func(a *api.Application) string {
			return wantCondition(a.Status.Conditions, "Installed=False(Pending: "+text)
		}
	}
	app = eventually(w, app, message("PackageRepositoryNotFound: PackageRepository "+w.id+" not found"))
	assert.Equal(t, api.StatePending, app.Status.Summary.State)
	w.tag(w.root().WithTag(web))
	w.tag(w.root().Below(web).Below("version").WithTag("v1.0.0"))
	w.repository()
	app = eventually(w, app, message("PackageVersionIsDraft: the metadata of ApplicationPackageVersion "+version(w, web, "v1.0.0").Name+" is not loaded: GetImageError"))
	other := w.application("other", web+"-x", "v1.0.0")
	w.create(other)
	eventually(w, other, message("PackageNotFound: ApplicationPackage "+web+"-x not found"))
	later := w.application("later", web, "v9.0.0")
	w.create(later)
	eventually(w, later, message("PackageVersionNotFound: repository "+w.id+" has no version v9.0.0"))
	mistyped := w.application("mistyped", web, "1.0.0")
	w.create(mistyped)
	eventually(w, mistyped, message("PackageVersionNotFound: repository "+w.id+" has no version 1.0.0 of package "+web+"; did you mean v1.0.0?"))
	w.runtime.locked(func() { assert.Empty(t, w.runtime.updates) })
	w.push(web, "v9.0.0", "")
	w.create(manual(w, "again", false))
	w.waitFor("the application is installed once the package exists", func() bool { _, ok := w.runtime.last(w.id + ".later"); return ok })
	eventually(w, later, state(api.StatePending))
	// An installed version keeps running without its repository.
	w.good("later", "v9.0.0")
	eventually(w, later, state(api.StateReady))
	require.NoError(t, w.client.Delete(t.Context(), app))
}

func TestFinalizerStaysUntilAllIsDeleted(t *testing.T) {
	w := newTestbed(t)
	web := w.id + "-web"
	w.push(web, "v1.0.0", "")
	w.repository()
	eventually(w, version(w, web, "v1.0.0"), isLoaded)
	app := w.application("shop", web, "v1.0.0")
	w.create(app)
	full := w.id + ".shop"
	w.waitFor("the runtime has received the application", func() bool { _, ok := w.runtime.last(full); return ok })
	w.good("shop", "v1.0.0")
	eventually(w, app, state(api.StateReady))
	require.NoError(t, w.client.Delete(t.Context(), app))
	app = eventually(w, app, state(api.StateDeleting))
	for i := range 3 {
		patch(w, app, `{"metadata":{"annotations":{"again":"`+string(rune('a'+i))+`"}}}`)
	}
	w.waitFor("the runtime has received the deletion again", func() bool {
		asked := 0
		w.runtime.locked(func() { asked = w.runtime.removals[full] })
		return asked >= 2
	})
	app = eventually(w, app, state(api.StateDeleting))
	assert.Equal(t, []string{api.FinalizerApplication}, app.Finalizers)
	w.runtime.locked(func() { w.runtime.removed[full] = true })
	w.store.Set(full, status.False(status.Loaded, "Removed", ""))
	w.waitFor("the application is deleted", func() bool {
		return apierrors.IsNotFound(w.client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
	})
	w.waitFor("the status is removed from the store", func() bool { _, known := w.store.Get(full); return !known })
}

// TestRemovedFinalizerStillUninstalls: an Application is uninstalled even if a user removes its finalizer.
func TestRemovedFinalizerStillUninstalls(t *testing.T) {
	w := newTestbed(t)
	app := w.application("shop", w.id+"-web", "v1.0.0")
	w.create(app)
	eventually(w, app, state(api.StatePending))
	w.good("shop", "v1.0.0")
	require.NoError(t, w.client.Delete(t.Context(), app))
	patch(w, app, `{"metadata":{"finalizers":null}}`)
	w.waitFor("the runtime has received the removal", func() bool {
		asked := 0
		w.runtime.locked(func() { asked = w.runtime.removals[w.id+".shop"]; w.runtime.removed[w.id+".shop"] = true })
		return asked > 0
	})
}

func TestMaintenanceMetric(t *testing.T) {
	w := newTestbed(t)
	app := w.application("shop", w.id+"-web", "v1.0.0")
	app.Spec.Maintenance = api.NoResourceReconciliation
	w.create(app)
	scrape := func() string {
		families, err := metrics.Registry.Gather()
		require.NoError(t, err)
		var text strings.Builder
		for _, f := range families {
			if f.GetName() == MaintenanceMetric {
				for _, m := range f.GetMetric() {
					text.WriteString(m.String() + "\n")
				}
			}
		}
		return text.String()
	}
	there := func() bool { return strings.Contains(scrape(), w.id) }
	w.waitFor("the metric exists", there)
	assert.Contains(t, scrape(), string(api.NoResourceReconciliation))
	w.stop()
	w.stop = w.start(w.runtime)
	w.waitFor("the metric exists after a restart", there)
	patch(w, app, `{"spec":{"maintenance":null}}`)
	w.waitFor("the metric is removed", func() bool { return !there() })
}

func TestFacts(t *testing.T) {
	w := newTestbed(t, func(o *Options) { o.PlatformVersion = "v1.70.0" })
	last := func() (f ClusterInfo) {
		w.runtime.locked(func() { f = w.runtime.clusterInfo[len(w.runtime.clusterInfo)-1] })
		return f
	}
	assert.Equal(t, "v1.70.0", last().Platform)
	assert.Contains(t, last().Kubernetes, "v1.")
	assert.True(t, last().Bootstrapped)
	m := &api.Module{ObjectMeta: metav1.ObjectMeta{Name: w.id}, Properties: api.ModuleProperties{
		Version: "v1.2.3", Requirements: &api.ModuleNeeds{Modules: map[string]string{"other": ">= 2.0"}},
	}}
	w.create(m)
	t.Cleanup(func() { _ = w.client.Delete(t.Context(), m) })
	patch(w, m, `{"status":{"phase":"Ready"}}`)
	w.waitFor("the module is enabled", func() bool { return last().Modules[w.id] == "v1.2.3" })
	assert.Equal(t, map[string]string{"other": ">= 2.0"}, last().Needs[w.id], "the requirements of the module are included")
	patch(w, m, `{"status":{"phase":"Downloading"}}`)
	w.waitFor("the module is disabled", func() bool { _, enabled := last().Modules[w.id]; return !enabled })
	platform := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.id, Name: PlatformConfigMap},
		Data:       map[string]string{PlatformKey: "applications: {ingressClass: traefik}\n"},
	}
	w.create(platform)
	values := func() (v Platform) {
		w.runtime.locked(func() { v = w.runtime.platform })
		return v
	}
	w.waitFor("the values are available in templates", func() bool { return len(values().Values) == 1 })
	assert.Equal(t, map[string]any{"applications": map[string]any{"ingressClass": "traefik"}}, values().Values)
	patch(w, platform, `{"data":{"platform.yaml":"a: ["}}`)
	w.waitFor("an invalid document is reported", func() bool { return values().Err != nil })
	require.NoError(t, w.client.Delete(t.Context(), m))
}

// upgraded is a server whose version changes.
type upgraded struct{ versions []string }

func (u *upgraded) ServerVersion() (*apiversion.Info, error) {
	v := u.versions[0]
	u.versions = u.versions[1:]
	return &apiversion.Info{GitVersion: v}, nil
}

// TestFactsArePolled: no watch reports a new version of Kubernetes or new kinds, so
// they are polled.
func TestFactsArePolled(t *testing.T) {
	w := prepareWorld(t)
	var log strings.Builder
	forgot := 0
	f := &clusterInfoReconciler{
		client: w.client, discovery: &upgraded{[]string{"v1.36.1", "v1.37.0"}}, runtime: w.runtime, namespace: w.id,
		every: 4 * time.Minute, forgetKinds: func(context.Context) { forgot++ }, log: slog.New(slog.NewTextHandler(&log, nil)),
	}
	for range 2 {
		result, err := f.Reconcile(t.Context(), reconcile.Request{})
		require.NoError(t, err)
		assert.Equal(t, f.every, result.RequeueAfter)
	}
	assert.Equal(t, 2, forgot)
	assert.Equal(t, []string{"v1.36.1", "v1.37.0"}, []string{w.runtime.clusterInfo[0].Kubernetes, w.runtime.clusterInfo[1].Kubernetes})
	assert.Regexp(t, `version changed.*v1\.36\.1.*v1\.37\.0`, log.String())
}

// TestHealthAndMetricsAreServed: the paths and names are those in the documentation.
func TestHealthAndMetricsAreServed(t *testing.T) {
	health, served := freeAddress(t), freeAddress(t)
	w := newTestbed(t, func(o *Options) {
		o.HealthAddress, o.MetricsAddress = health, served
		o.Queues = func() queue.Dump {
			return queue.Dump{Queues: map[string]queue.QueueDump{"demo.shop": {Tasks: []queue.TaskDump{{Name: "Run", Error: "no"}}}}}
		}
	})
	app := w.application("shop", w.id+"-web", "v1.0.0")
	app.Spec.Maintenance = api.NoResourceReconciliation
	w.create(app)
	get := func(url string) string {
		response, err := http.Get(url) //nolint:gosec // the URL of the test's own server
		if err != nil {
			return err.Error()
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		return response.Status + "\n" + string(body)
	}
	for _, path := range []string{"/healthz", "/readyz"} {
		w.waitFor(path, func() bool { return strings.HasPrefix(get("http://"+health+path), "200") })
	}
	for _, want := range []string{
		`tazuna_application_tasks{name="shop",namespace="demo"} 1`, `tazuna_application_task_failing{name="shop",namespace="demo",task="Run"} 1`,
		`deckhouse_application_maintenance{name="shop",namespace="` + w.id + `",state="NoResourceReconciliation"} 1`,
		`workqueue_depth{controller="application"`,
	} {
		w.waitFor(want, func() bool { return strings.Contains(get("http://"+served+"/metrics"), want) })
	}
}

func freeAddress(t *testing.T) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	return l.Addr().String()
}

// TestLeaderElection: one of two controllers is active, and the other takes over.
func TestLeaderElection(t *testing.T) {
	w := prepareWorld(t)
	short := func(o *Options) {
		o.LeaderElection = true
		o.Timing.Lease, o.Timing.Renew, o.Timing.RetryLease = 3*time.Second, 2*time.Second, 200*time.Millisecond
	}
	first, second := w.runtime, newStub()
	running := func(s *stub) (is bool) {
		s.locked(func() { is = s.running })
		return is
	}
	stop := w.start(first, short)
	w.waitFor("the first controller leads", func() bool { return running(first) })
	w.start(second, short)
	assert.False(t, running(second))
	stop()
	assert.False(t, running(first), "the controller has ended when Run returns")
	w.waitFor("the second controller leads", func() bool { return running(second) })
}

func TestRunRejectsMissingOptions(t *testing.T) {
	require.Error(t, Run(t.Context(), Options{}, nil))
	d := DefaultTiming()
	assert.Equal(t, []time.Duration{15 * time.Second, 2 * time.Hour}, []time.Duration{d.RetryMin, d.RetryMax})
	assert.Equal(t, d, Timing{}.withDefaults())
	assert.Equal(t, 6*time.Hour, scanInterval(&api.PackageRepository{}))
	require.ErrorIs(t, errors.Join(ErrDeckhouse), ErrDeckhouse)
}
