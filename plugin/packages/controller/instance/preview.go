package instance

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
)

// Wanted describes the application to preview.
type Wanted struct {
	// Namespace and Name are those of the application.
	Namespace, Name string
	// Version overrides the version in package.yaml, unless it is "".
	Version string
	// Settings are the user's settings. Change describes what they replace.
	Settings map[string]any
	Change   values.Change
	// Render holds the rest of the request. Instance, Settings, Values and Secrets are
	// filled in.
	Render render.Request
	// Former is the loaded package, for the values that its hooks have set. It may be nil.
	Former *Instance
}

// Preview is the result of rendering an application without running any of its programs.
type Preview struct {
	Definition bundle.Definition
	Result     *render.Result // nil if the package has no templates
	// Secrets are the settings and values that the schemas mark as secret.
	Secrets []any
	// Programs are files that may be hooks. They weren't run.
	Programs []string
	// Skipped counts the values from Former's hooks that no longer fit the schema. If none of the
	// values could be used, Misfit is the reason.
	Skipped int
	Misfit  string
}

// Look previews an application with an open package. It doesn't close the package and
// doesn't affect loaded ones. A package without templates isn't an error.
func Look(ctx context.Context, p *source.Package, w Wanted) (*Preview, error) {
	s, err := readShared(p, w.Version)
	if err != nil {
		return nil, err
	}
	return s.loadPreview(ctx, w)
}

// Look previews the loaded package with other settings. The check programs of the package
// run.
func (i *Instance) Look(ctx context.Context, w Wanted) (*Preview, error) {
	if _, err := i.Judge(ctx, w.Settings, w.Change); err != nil {
		return nil, err
	}
	w.Former = i
	return i.shared.loadPreview(ctx, w)
}

func (s *Shared) loadPreview(ctx context.Context, w Wanted) (*Preview, error) {
	seen := &Preview{Definition: s.Package.Definition}
	var err error
	seen.Programs, err = hook.Programs(s.Package.Dir)
	if err != nil {
		return nil, err
	}
	r := w.Render
	r.Instance = render.Instance{Namespace: w.Namespace, Name: w.Name}
	sources := &values.Sources{Schemas: s.Schemas, Conversions: s.Package.Conversions, Static: s.Static}
	r.Settings, err = sources.Settings(ctx, w.Settings, w.Change)
	if err != nil {
		return nil, err
	}
	r.Values, err = seen.mergeHookValues(ctx, sources, r.Settings, w.Former)
	if err != nil {
		return nil, err
	}
	seen.Secrets = append(s.Schemas.Secrets(r.Settings), s.Schemas.Secrets(r.Values)...)
	if s.Template == nil {
		return seen, nil
	}
	r.Secrets = seen.Secrets
	seen.Result, err = s.render(ctx, r)
	return seen, err
}

// mergeHookValues merges the values that hooks have set into those of the settings. If the result
// doesn't match the schema, it ignores the values of hooks.
func (p *Preview) mergeHookValues(
	ctx context.Context, sources *values.Sources, settings map[string]any, former *Instance,
) (map[string]any, error) {
	if former != nil {
		computed, err := sources.Values(settings, former.accepted())
		if err == nil {
			err = sources.Check(ctx, computed.Values, schema.Check{Old: former.Values()})
		}
		if err == nil {
			p.Skipped = computed.Skipped
			return computed.Values, nil
		}
		p.Misfit = err.Error()
	}
	computed, err := sources.Values(settings, output.ValuesPatch{})
	if err != nil {
		return nil, fmt.Errorf("values: %w", err)
	}
	return computed.Values, nil
}
