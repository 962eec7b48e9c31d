package instance

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
)

// Render renders the templates with the current settings and values. It fills in Instance,
// Settings, Values and Secrets of the request. It returns render.ErrNoChart for a package
// without templates.
func (i *Instance) Render(ctx context.Context, r render.Request) (*render.Result, error) {
	i.mu.Lock()
	r.Settings = i.settings
	r.Values = i.values
	i.mu.Unlock()
	r.Instance = render.Instance{Namespace: i.id.Namespace, Name: i.id.Name}
	r.Secrets = i.Secrets()
	result, err := i.shared.render(ctx, r)
	if err != nil {
		return nil, err
	}
	i.noteRendered(r.Values, i.accepted(), result.All())
	return result, nil
}

// render renders with the settings and values of the request.
func (s *Shared) render(ctx context.Context, r render.Request) (*render.Result, error) {
	name := s.Package.Definition.Name
	if s.Template == nil {
		return nil, fmt.Errorf("render package %s: %w", name, render.ErrNoChart)
	}
	if r.Settings == nil {
		return nil, fmt.Errorf("render package %s: its settings have not been accepted yet", name)
	}
	v := s.Schemas.Values
	if v != nil && v.RequiresForRendering() {
		if err := v.Validate(ctx, r.Values, schema.Check{Rendering: true}); err != nil {
			return nil, fmt.Errorf("render package %s: %w", name, err)
		}
	}
	return s.Template.Render(ctx, r)
}

// IsInvalid reports whether an error is about the user's settings. Only a change of the
// settings can fix it.
func IsInvalid(err error) bool {
	var invalid *schema.InvalidError
	var refused *RefusedError
	var large *LargeError
	return errors.As(err, &invalid) || errors.As(err, &refused) || errors.As(err, &large)
}
