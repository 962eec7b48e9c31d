package runtime

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
)

// Diff returns what an apply would change in the objects of an application, optionally with
// another version or other settings. It writes nothing and runs no hooks.
func (r *Runtime) Diff(ctx context.Context, name string, w debug.Wanted) (_ debug.Comparison, err error) {
	v, ok := r.find(name)
	if !ok {
		return debug.Comparison{}, debug.ErrNotLoaded
	}
	if w.Version == "" {
		w.Version = v.desired.Version
	}
	look, done, err := r.previewFunc(ctx, v, w)
	if err != nil {
		return debug.Comparison{}, err
	}
	defer func() { err = errors.Join(err, done()) }()
	var c debug.Comparison
	var seen *instance.Preview
	var renderErr error
	c.Plan, err = r.Releases.Preview(ctx, release.Request{
		Namespace:   v.desired.Namespace,
		Instance:    v.desired.Name,
		Package:     v.desired.Package,
		Version:     w.Version,
		Maintenance: v.desired.Maintenance,
		IsChanged: v.isChanged() ||
			w.Version != v.desired.Version || (w.Settings != nil && !object.Equal(w.Settings, v.desired.Settings)),
		IsUnattended: v.isUnattended() && w.Version == v.desired.Version && w.Settings == nil,
		UnknownAPIs:  func() []string { return seen.Result.UnknownAPIs },
		Render: func(ctx context.Context, mode release.Mode) ([]object.Object, []helm.Hook, error) {
			one, err := look(ctx, mode)
			if one != nil {
				c.SecretSettings = one.Secrets
			}
			if err == nil && one.Result == nil {
				err = render.ErrNoChart
			}
			renderErr = err
			if err != nil {
				return nil, nil, err
			}
			seen = one
			return one.Result.Objects, one.Result.Hooks, nil
		},
	})
	if err != nil {
		if renderErr != nil {
			return c, renderErr
		}
		return c, err
	}
	r.addFindings(c.Plan, name, seen, v, w)
	return c, nil
}

// addFindings adds the remarks about the templates, requirements and hooks of a preview.
func (r *Runtime) addFindings(p *plan.Review, name string, seen *instance.Preview, v view, w debug.Wanted) {
	for _, warning := range seen.Result.Warnings {
		p.Findings.Add(plan.NewInputFinding(warning))
	}
	d := r.Requirements(name, seen.Definition.Requirements)
	if !d.Enabled() {
		p.Findings.Add(plan.Caution(plan.TypeApplication,
			"the requirements of %s are not met, so these changes won't be applied: %s",
			w.Version, d.Message))
	}
	p.Findings.AddEach(plan.SeverityInfo, plan.TypeHook, hookNotes(seen, v, w))
}

// previewer renders the requested version and settings in a mode.
type previewer func(context.Context, release.Mode) (*instance.Preview, error)

// previewFunc returns the previewer for a request. It downloads another version once, and done
// deletes it.
func (r *Runtime) previewFunc(ctx context.Context, v view, w debug.Wanted) (_ previewer, done func() error, _ error) {
	done = func() error { return nil }
	isSame := w.Version == v.desired.Version
	look := v.loaded.Look
	switch {
	case isSame && v.loaded == nil:
		return nil, nil, debug.ErrNotLoaded
	case isSame && w.Settings == nil:
		return func(ctx context.Context, mode release.Mode) (*instance.Preview, error) {
			result, err := r.renderCurrent(ctx, v, mode)
			return &instance.Preview{Definition: v.loaded.Definition(), Result: result}, err
		}, done, nil
	case !isSame:
		p, err := r.Bundles.Bundle(ctx, v.desired.Registry, v.desired.Package, w.Version)
		if err != nil {
			return nil, nil, fmt.Errorf("fetch %s of %s: %w", w.Version, v.desired.Package, err)
		}
		name := p.Definition.Name
		if name != v.desired.Package {
			return nil, nil, errors.Join(fmt.Errorf("package.yaml of %s: name: wanted %s, found %s",
				w.Version, v.desired.Package, name), p.Close())
		}
		done = p.Close
		look = func(ctx context.Context, w instance.Wanted) (*instance.Preview, error) {
			return instance.Look(ctx, p, w)
		}
	}
	wanted := instance.Wanted{
		Namespace: v.desired.Namespace,
		Name:      v.desired.Name,
		Version:   w.Version,
		Settings:  w.Settings,
		Change:    v.change,
		Former:    v.loaded,
	}
	wanted.Change.NewVersion = wanted.Change.NewVersion || !isSame
	if w.Settings == nil {
		wanted.Settings = v.desired.Settings
	}
	return func(ctx context.Context, mode release.Mode) (_ *instance.Preview, err error) {
		wanted.Render, err = r.renderRequest(ctx, v, mode)
		if err != nil {
			return nil, err
		}
		return look(ctx, wanted)
	}, done, nil
}

// hookNotes returns notes about values that hooks may still change.
func hookNotes(seen *instance.Preview, v view, w debug.Wanted) []string {
	var notes []string
	if len(seen.Programs) > 0 {
		notes = append(notes, "this diff doesn't run hooks, so their values may be missing or outdated: "+strings.Join(seen.Programs, ", "))
	}
	if seen.Skipped > 0 {
		notes = append(notes, fmt.Sprintf("value changes by hooks of %s that don't apply to %s: %d",
			v.desired.Version, w.Version, seen.Skipped))
	}
	if seen.Misfit != "" {
		notes = append(notes, fmt.Sprintf("values set by hooks of %s are ignored because they don't match the schema of %s: %s",
			v.desired.Version, w.Version, seen.Misfit))
	}
	return notes
}
