package runtime

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
)

// configure checks the settings and computes the values.
func (r *Runtime) configure(a *app) task {
	return task{name: "Configure", of: status.Configured, reason: status.ReasonSettingsInvalid, do: func(ctx context.Context) error {
		v := r.view(a)
		if v.loaded == nil {
			return errNotLoaded
		}
		warnings, err := v.loaded.Configure(ctx, v.desired.Settings, v.change)
		if err != nil {
			return err
		}
		r.keepSecrets(a)
		for _, warning := range warnings {
			r.Log.Warn("settings warning", "application", a.name, "warning", v.loaded.Scrub(warning))
		}
		if err := r.restore(ctx, a, v); err != nil {
			return withReason(status.ManifestsApplied, status.ReasonCheckReleaseFailed, err)
		}
		valid := status.True(status.Configured)
		c := v.change
		if c.Applied != nil && !c.NewVersion && !v.desired.Maintenance && !object.Equal(c.Applied, v.loaded.Settings()) {
			valid.Reason = status.ReasonSettingsChanged
		}
		r.Store.Set(a.name, valid)
		r.set(func() { r.retryWithNewSettings(a) })
		return nil
	}}
}

// restore loads the hook values of the last apply, once after the controller starts. Otherwise the
// first apply would render defaults and restart workloads.
func (r *Runtime) restore(ctx context.Context, a *app, v view) error {
	d := v.desired
	if !a.restored && d.AppliedVersion != "" && len(v.loaded.Hooks().Hooks) > 0 {
		saved, err := r.Releases.SavedValues(ctx, release.Request{
			Namespace: d.Namespace,
			Instance:  d.Name,
			Package:   d.Package,
			Version:   d.Version,
		})
		if err != nil {
			return err
		}
		if saved.HookValues != nil && v.loaded.Restore(ctx, saved.HookValues, saved.Objects) != nil { // the error may quote a value
			r.Log.Warn("ignoring saved hook values that don't match the package", "application", a.name)
		}
	}
	r.set(func() { a.restored = true })
	return nil
}

// forceSettings sets settings for a package that is being uninstalled, even if they are invalid.
// It tries the desired settings, then those of the last apply, then empty ones.
func (r *Runtime) forceSettings(ctx context.Context, a *app, v view) error {
	if v.loaded.Values() != nil {
		return nil
	}
	_, err := v.loaded.Configure(ctx, v.desired.Settings, v.change)
	if err == nil || ctx.Err() != nil {
		return err
	}
	if !instance.IsInvalid(err) {
		r.Log.Warn("can't validate the settings", "application", a.name, "error", r.scrubError(a, err))
	}
	settings := v.change.Applied
	if settings == nil {
		settings = map[string]any{}
	}
	r.Log.Warn("hooks use the settings of the last apply", "application", a.name, "because", r.scrubError(a, err))
	return v.loaded.Assume(ctx, settings)
}
