package runtime

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// run runs the beforeHelm hooks, applies the objects and runs the afterHelm hooks. If the
// afterHelm hooks have changed values, it applies once more.
func (r *Runtime) run(a *app) task {
	return task{name: "Run", of: status.ManifestsApplied, reason: status.ReasonApplyManifestsFailed, writes: true, do: func(ctx context.Context) error {
		loaded := r.view(a).loaded
		if loaded == nil {
			return errNotLoaded
		}
		defer r.Drift.Pause(a.name)()
		r.Health.Watch(a.namespace, a.instance)
		if err := r.runStage(ctx, a, binding.BeforeHelm); err != nil {
			return withoutCondition(err)
		}
		r.updateHooks(a, func() { a.hooks.BeginApply() })
		if err := r.apply(ctx, a, loaded); err != nil {
			return err
		}
		before := loaded.Values()
		if err := r.runStage(ctx, a, binding.AfterHelm); err != nil {
			return withoutCondition(err)
		}
		if object.Equal(before, loaded.Values()) {
			return nil
		}
		return r.apply(ctx, a, loaded)
	}}
}

// renderCurrent renders an application with the current values.
func (r *Runtime) renderCurrent(ctx context.Context, v view, mode release.Mode) (*render.Result, error) {
	request, err := r.renderRequest(ctx, v, mode)
	if err != nil {
		return nil, err
	}
	return v.loaded.Render(ctx, request)
}

// renderRequest returns the data for templates, except for settings and values.
func (r *Runtime) renderRequest(ctx context.Context, v view, mode release.Mode) (render.Request, error) {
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
		Registry:     v.desired.registry(),
		Platform:     platform.Values,
		Capabilities: capabilities,
		Lookup:       r.Cluster.Lookup,
		Engine:       r.Engine,
		Kinds: func(gk schema.GroupKind, version string) (namespaced, known bool, err error) {
			return r.Cluster.Namespaced(ctx, gk, version)
		},
		Revision:    mode.Revision,
		Upgrade:     mode.Upgrade,
		Sizes:       v.desired.Sizes,
		Maintenance: v.desired.Maintenance,
		Masker:      r.Masker,
		Tracker:     v.tracker,
	}, nil
}

// apply upgrades the release if necessary, and records the applied version and settings.
func (r *Runtime) apply(ctx context.Context, a *app, loaded *instance.Instance) error {
	v := r.view(a)
	r.keepSecrets(a) // hooks may have set further ones
	acts := r.newApplyReporter(a)
	observe := acts.observe
	if !loaded.HasTemplates() {
		observe = acts.observeUninstall
	}
	ctx, end := r.recordWrites(ctx, a, v.chain, func(w cluster.Write) { observe(ctx, w) })
	defer end()
	settings := loaded.Settings()
	if !loaded.HasTemplates() {
		// An earlier version may have had templates, so a release may exist.
		err := r.suspendRelease(ctx, a)
		acts.end()
		if err != nil {
			return withReason(status.ManifestsApplied, status.ReasonApplyManifestsFailed, err)
		}
		r.awaitAfterHelm(a, v.isChanged())
		r.commit(a, v, settings, &render.Result{})
		return nil
	}
	saved, err := loaded.Save()
	if err != nil {
		return err
	}
	outcome, result, err := r.upgrade(ctx, a, v, saved, acts)
	acts.end()
	if err != nil {
		return err
	}
	r.Log.Info("release", "application", a.name, "revision", outcome.Revision, "upgraded", outcome.Upgraded, "why", outcome.Why)
	r.awaitAfterHelm(a, outcome.Upgraded || v.isChanged())
	r.recordSuccess(a, v, settings, outcome, result)
	if len(outcome.Ignored) > 0 {
		r.Store.Set(a.name, status.TrueBecause(status.ManifestsApplied, status.ReasonRecordIgnored, r.scrub(a, strings.Join(outcome.Ignored, "; "))))
	}
	return nil
}

// awaitAfterHelm must precede the report of a successful apply. Otherwise the application would be ready
// for a moment.
func (r *Runtime) awaitAfterHelm(a *app, isChanged bool) {
	r.updateHooks(a, func() { a.hooks.EndApply(isChanged) })
}

// upgrade calls Releases.Upgrade. It also returns the rendering that the release has now.
func (r *Runtime) upgrade(
	ctx context.Context, a *app, v view, hookValues []byte, acts *applyReporter,
) (release.Outcome, *render.Result, error) {
	results := map[release.Mode]*render.Result{}
	var unknownAPIs []string
	r.set(func() { a.renderError = "" })
	outcome, err := r.Releases.Upgrade(ctx, release.Request{
		Namespace:    a.namespace,
		Instance:     a.instance,
		Package:      v.desired.Package,
		Version:      v.desired.Version,
		IsChanged:    v.isChanged(),
		Maintenance:  v.desired.Maintenance,
		Progress:     r.newProgressReporter(a),
		Begun:        r.newStartReporter(ctx, acts),
		HookValues:   hookValues,
		UID:          v.desired.UID,
		IsUnattended: v.isUnattended(),
		UnknownAPIs:  func() []string { return unknownAPIs },
		Render: func(ctx context.Context, mode release.Mode) ([]object.Object, []helm.Hook, error) {
			result, err := r.renderCurrent(ctx, v, mode)
			if err != nil {
				r.keepRenderError(ctx, a, v, mode)
				return nil, nil, withReason(status.ManifestsApplied, status.ReasonRenderFailed, err)
			}
			results[mode] = result
			unknownAPIs = result.UnknownAPIs
			r.set(func() { a.ran = true })
			return result.Objects, result.Hooks, nil
		},
	})
	r.set(func() { a.mode = outcome.Mode })
	if outcome.Revision > 0 {
		r.Store.SetKeptClaims(a.name, outcome.KeptClaims)
	}
	result := results[outcome.Mode]
	if result != nil {
		for _, w := range result.Warnings {
			acts.reportRenderWarning(ctx, r.scrub(a, w.String()))
		}
	}
	for _, w := range slice.Reject(outcome.Warnings, acts.hasListed) {
		r.Log.Warn("release", "application", a.name, "warning", r.scrub(a, w))
	}
	var unrendered *reasonError
	switch {
	case err == nil:
		return outcome, result, nil
	case errors.As(err, &unrendered):
		return outcome, nil, unrendered
	}
	return outcome, nil, &reasonError{status.ManifestsApplied, status.ReasonApplyManifestsFailed, err, outcome.Upgraded}
}

// newProgressReporter returns a function that reports the progress of an apply. The first report marks
// the apply as started.
func (r *Runtime) newProgressReporter(a *app) func(api.Tracking) {
	begun := false
	waits := ""
	return func(t api.Tracking) {
		now := describeAwaited(t)
		if now != waits && now != "" {
			waits = now
			r.addToTimeline(a, "%s", r.scrub(a, waits))
		}
		if !begun && !r.hasApplyError(a) {
			r.Store.Set(a.name, status.Applying())
		}
		begun = true
		r.Store.Track(a.name, t)
	}
}

// hasApplyError reports whether the status has an error that only a successful apply clears.
func (r *Runtime) hasApplyError(a *app) bool {
	known, _ := r.Store.Get(a.name)
	return known.Failed(status.ManifestsApplied)
}

// recordSuccess records a successful apply, or that none was necessary.
func (r *Runtime) recordSuccess(a *app, v view, settings map[string]any, o release.Outcome, result *render.Result) {
	if v.desired.Maintenance {
		r.Drift.Forget(a.name)
		if !o.Upgraded { // the rendered objects weren't applied
			r.Store.Set(a.name, status.True(status.ManifestsApplied))
			r.Store.SetURLs(a.name, toURLs(result.Endpoints))
			return
		}
	} else {
		r.Drift.Expect(a.name, o.Expected)
	}
	r.commit(a, v, settings, result)
}

func (r *Runtime) commit(a *app, v view, settings map[string]any, result *render.Result) {
	r.set(func() {
		a.applied = settings
		a.appliedVersion = v.desired.Version
		a.ran = true
	})
	r.Store.Commit(a.name, status.Applied{
		Version:  v.desired.Version,
		Settings: settings,
		URLs:     toURLs(result.Endpoints),
		Ignored:  result.Ignored,
	})
}

func toURLs(endpoints []render.Endpoint) []api.URL {
	var all []api.URL
	for _, e := range endpoints {
		all = append(all, api.URL{URL: e.URL, Description: e.Description})
	}
	return all
}
