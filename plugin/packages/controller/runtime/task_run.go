package runtime

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
)

// run runs the beforeHelm hooks, applies the objects and runs the afterHelm hooks. If the
// afterHelm hooks have changed values, it applies once more.
func (r *Runtime) run(a *app) task {
	return task{name: "Run", of: status.ManifestsApplied, reason: status.ReasonApplyManifestsFailed, do: func(ctx context.Context) error {
		loaded := r.view(a).loaded
		if loaded == nil {
			return errNotLoaded
		}
		defer r.Drift.Pause(a.name)()
		r.Health.Watch(a.namespace, a.instance)
		r.reportReadinessUnknown(a, loaded)
		if err := r.stage(ctx, a, binding.BeforeHelm); err != nil {
			return because(status.HooksProcessed, status.ReasonHookFailed, err)
		}
		r.Store.Set(a.name, status.True(status.HooksProcessed))
		before, err := loaded.Digest()
		if err != nil {
			return err
		}
		if err := r.apply(ctx, a, loaded); err != nil {
			return err
		}
		if err := r.stage(ctx, a, binding.AfterHelm); err != nil {
			return because(status.HooksProcessed, status.ReasonHookFailed, err)
		}
		after, err := loaded.Digest()
		if err == nil && after != before {
			err = r.apply(ctx, a, loaded)
		}
		if err == nil {
			r.askReady(a, loaded)
		}
		return err
	}}
}

// renderCurrent renders an application with the current values.
func (r *Runtime) renderCurrent(ctx context.Context, v view) (*render.Result, error) {
	request, err := r.renderRequest(ctx, v)
	if err != nil {
		return nil, err
	}
	return v.loaded.Render(ctx, request)
}

// renderRequest returns the data for templates, except for settings and values.
func (r *Runtime) renderRequest(ctx context.Context, v view) (render.Request, error) {
	capabilities, err := r.Cluster.Capabilities(ctx)
	if err != nil {
		return render.Request{}, fmt.Errorf("discover the cluster's APIs: %w", err)
	}
	r.mu.Lock()
	platform := r.platform
	r.mu.Unlock()
	if platform.Err != nil {
		return render.Request{}, platform.Err
	}
	return render.Request{
		Registry: v.desired.registry(), Platform: platform.Values, Capabilities: capabilities, Lookup: r.Cluster.Lookup, Engine: r.Engine,
		Kinds: func(gk schema.GroupKind, version string) (namespaced, known bool, err error) {
			return r.Cluster.Namespaced(ctx, gk, version)
		},
		// The revision is constant, so that an upgrade alone doesn't change the rendered
		// objects.
		Revision: 1, Sizes: v.desired.Sizes, Maintenance: v.desired.Maintenance,
	}, nil
}

// apply upgrades the release if necessary, and records the applied version and settings.
func (r *Runtime) apply(ctx context.Context, a *app, loaded *instance.Instance) error {
	v := r.view(a)
	settings := loaded.Settings()
	if !loaded.HasTemplates() {
		// An earlier version may have had templates, so a release may exist.
		if err := r.Releases.Uninstall(ctx, a.namespace, a.instance, nil); err != nil {
			return because(status.ManifestsApplied, status.ReasonApplyManifestsFailed, err)
		}
		r.commit(a, v, settings, &render.Result{})
		return nil
	}
	saved, err := loaded.Save()
	if err != nil {
		return err
	}
	result, err := r.renderCurrent(ctx, v)
	if err != nil {
		return because(status.ManifestsApplied, status.ReasonRenderFailed, err)
	}
	for _, w := range result.Warnings {
		r.Log.Warn("rendered", "application", a.name, "warning", r.scrub(a, w.String()))
	}
	r.set(func() { a.ran = true })
	outcome, err := r.Releases.Upgrade(ctx, release.Request{
		Namespace: a.namespace, Instance: a.instance, Package: v.desired.Package, Version: v.desired.Version,
		Objects: result.Objects, Hooks: result.Hooks, Maintenance: v.desired.Maintenance, Progress: r.progress(a),
		Begun: r.begun(ctx, a), HookValues: saved,
	})
	for _, w := range outcome.Warnings {
		r.Log.Warn("release", "application", a.name, "warning", r.scrub(a, w))
	}
	if err != nil {
		r.Drift.Forget(a.name)
		return err
	}
	r.Log.Info("release", "application", a.name, "revision", outcome.Revision, "upgraded", outcome.Upgraded, "why", outcome.Why)
	r.recordSuccess(a, v, settings, outcome, result)
	if len(outcome.Ignored) > 0 {
		r.Store.Set(a.name, status.TrueBecause(status.ManifestsApplied, status.ReasonRecordIgnored, r.scrub(a, strings.Join(outcome.Ignored, "; "))))
	}
	return nil
}

// progress returns a function that reports the progress of an apply. The first report marks
// the apply as started.
func (r *Runtime) progress(a *app) func(api.Tracking) {
	begun, waits := false, ""
	return func(t api.Tracking) {
		if now := describeAwaited(t); now != waits && now != "" {
			waits = now
			r.note(a, "%s", r.scrub(a, waits))
		}
		if !begun {
			begun = true
			r.Store.Set(a.name, status.Applying())
		}
		r.Store.Track(a.name, t)
	}
}

// recordSuccess records a successful apply, or that none was necessary.
func (r *Runtime) recordSuccess(a *app, v view, settings map[string]any, o release.Outcome, result *render.Result) {
	if v.desired.Maintenance {
		r.Drift.Forget(a.name)
		if !o.Upgraded { // the rendered objects weren't applied
			r.Store.Set(a.name, status.True(status.ManifestsApplied))
			r.Store.SetURLs(a.name, urls(result.Endpoints))
			return
		}
	} else {
		r.Drift.Expect(a.name, o.Expected)
	}
	r.commit(a, v, settings, result)
}

func (r *Runtime) commit(a *app, v view, settings map[string]any, result *render.Result) {
	r.set(func() { a.applied, a.appliedVersion, a.ran = settings, v.desired.Version, true })
	r.Store.Commit(a.name, status.Applied{Version: v.desired.Version, Settings: settings, URLs: urls(result.Endpoints), Ignored: result.Ignored})
}

func urls(endpoints []render.Endpoint) []api.URL {
	var all []api.URL
	for _, e := range endpoints {
		all = append(all, api.URL{URL: e.URL, Description: e.Description})
	}
	return all
}
