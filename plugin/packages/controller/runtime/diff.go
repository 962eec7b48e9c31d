package runtime

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// Diff returns what an apply would change in the objects of an application, optionally with
// another version or other settings. It writes nothing and runs no hooks.
func (r *Runtime) Diff(ctx context.Context, name string, w debug.Wanted) (debug.Comparison, error) {
	v, ok := r.find(name)
	if !ok {
		return debug.Comparison{}, debug.ErrNotLoaded
	}
	if w.Version == "" {
		w.Version = v.desired.Version
	}
	seen, notes, err := r.look(ctx, v, w)
	if err != nil {
		return newComparison(seen, nil), err
	}
	if seen.Result == nil {
		return debug.Comparison{}, render.ErrNoChart
	}
	p, err := r.Releases.Preview(ctx, release.Request{
		Namespace: v.desired.Namespace, Instance: v.desired.Name, Package: v.desired.Package, Version: w.Version,
		Objects: seen.Result.Objects, Hooks: seen.Result.Hooks, Maintenance: v.desired.Maintenance,
	})
	if err != nil {
		return newComparison(seen, nil), err
	}
	for _, warning := range seen.Result.Warnings {
		p.Warnings = append(p.Warnings, warning.String())
	}
	if d := r.Requirements(name, seen.Definition.Requirements); !d.Enabled() {
		p.Warnings = append(p.Warnings, fmt.Sprintf("the requirements of %s are not met, so these changes won't be applied: %s", w.Version, d.Message))
	}
	p.Notes = append(p.Notes, notes...)
	return newComparison(seen, p), nil
}

// newComparison adds the secrets to mask.
func newComparison(seen *instance.Preview, p *plan.Plan) debug.Comparison {
	c := debug.Comparison{Plan: p}
	if seen != nil {
		c.Secrets = append(c.Secrets, mask.AsSecret(seen.Secrets))
	}
	if p != nil {
		c.Secrets = append(c.Secrets, mask.AsSecret(seen.Result.Secrets))
	}
	return c
}

// look renders the requested version and settings. The notes say what hooks may still
// change.
func (r *Runtime) look(ctx context.Context, v view, w debug.Wanted) (*instance.Preview, []string, error) {
	same := w.Version == v.desired.Version
	switch {
	case same && v.loaded == nil:
		return nil, nil, debug.ErrNotLoaded
	case same && w.Settings == nil:
		result, err := r.renderCurrent(ctx, v)
		if errors.Is(err, render.ErrNoChart) {
			err = nil
		}
		return &instance.Preview{Definition: v.loaded.Definition(), Result: result}, nil, err
	}
	request, err := r.renderRequest(ctx, v)
	if err != nil {
		return nil, nil, err
	}
	wanted := instance.Wanted{
		Namespace: v.desired.Namespace, Name: v.desired.Name, Version: w.Version, Settings: w.Settings,
		Change: v.change, Render: request, Former: v.loaded,
	}
	wanted.Change.NewVersion = wanted.Change.NewVersion || !same
	if w.Settings == nil {
		wanted.Settings = v.desired.Settings
	}
	if same {
		seen, err := v.loaded.Look(ctx, wanted)
		return seen, hookNotes(seen, v, w), err
	}
	seen, err := r.lookAt(ctx, v, wanted)
	return seen, hookNotes(seen, v, w), err
}

// lookAt downloads another version and previews it.
func (r *Runtime) lookAt(ctx context.Context, v view, w instance.Wanted) (_ *instance.Preview, err error) {
	p, err := r.Bundles.Bundle(ctx, v.desired.Registry, v.desired.Package, w.Version)
	if err != nil {
		return nil, fmt.Errorf("fetch %s of %s: %w", w.Version, v.desired.Package, err)
	}
	defer func() { err = errors.Join(err, p.Close()) }()
	if name := p.Definition.Name; name != v.desired.Package {
		return nil, fmt.Errorf("package.yaml of %s: name: wanted %s, found %s", w.Version, v.desired.Package, name)
	}
	return instance.Look(ctx, p, w)
}

// hookNotes returns notes about values that hooks may still change.
func hookNotes(seen *instance.Preview, v view, w debug.Wanted) []string {
	if seen == nil {
		return nil
	}
	var notes []string
	if len(seen.Programs) > 0 {
		notes = append(notes, "this diff doesn't run hooks, so their values may be missing or outdated: "+strings.Join(seen.Programs, ", "))
	}
	if seen.Skipped > 0 {
		notes = append(notes, fmt.Sprintf("value changes by hooks of %s that don't apply to %s: %d", v.desired.Version, w.Version, seen.Skipped))
	}
	if seen.Misfit != "" {
		notes = append(notes, fmt.Sprintf("values set by hooks of %s are ignored because they don't match the schema of %s: %s", v.desired.Version, w.Version, seen.Misfit))
	}
	return notes
}
