package values

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
)

// Sources has the inputs for values, except the settings and the patches of hooks.
type Sources struct {
	Schemas     schema.Set
	Conversions []bundle.Conversion
	// Static is the content of the package's values.yaml, or nil.
	Static map[string]any
	// Catalogues lists the resources that the project offers, by kind of resource. It is nil if
	// they aren't known.
	Catalogues map[string]schema.Catalogue
}

// Change describes the settings that new settings replace. The zero value means a new
// installation.
type Change struct {
	// Applied are the effective settings of the last successful apply, or nil.
	Applied map[string]any
	// NewVersion means that the version of the package has changed since then. Rules that
	// compare with old settings are skipped. Immutable fields stay immutable.
	NewVersion bool
	// Format is the settingsVersion of the new settings, and AppliedFormat that of Applied. 0 is
	// the latest.
	Format, AppliedFormat int
}

// Settings returns the effective settings. Invalid settings are a *schema.InvalidError.
func (s *Sources) Settings(ctx context.Context, given map[string]any, change Change) (map[string]any, error) {
	given, err := s.Convert(ctx, given, change.Format)
	if err != nil {
		return nil, err
	}
	change.Applied, err = s.convertApplied(ctx, change)
	if err != nil {
		return nil, fmt.Errorf("settings of the last apply: %w", err)
	}
	of := s.Schemas.Settings
	if of == nil {
		if len(given) == 0 {
			return map[string]any{}, nil
		}
		return nil, fmt.Errorf("the package has no settings schema (openapi/settings.yaml), so it accepts no settings; found %s",
			strings.Join(slices.Sorted(maps.Keys(given)), ", "))
	}
	effective := of.Effective(given, s.Catalogues)
	check := schema.Check{}
	if !change.NewVersion {
		check.Old = change.Applied
	}
	if err := of.Validate(ctx, effective, check); err != nil {
		return nil, err
	}
	if err := both(of.Granted(effective, s.Catalogues), of.Frozen(change.Applied, effective)); err != nil {
		return nil, err
	}
	return effective, nil
}

func both(firstErr, secondErr error) error {
	var first, second *schema.InvalidError
	if errors.As(firstErr, &first) && errors.As(secondErr, &second) {
		return &schema.InvalidError{Kind: first.Kind, Faults: append(slices.Clone(first.Faults), second.Faults...)}
	}
	return errors.Join(firstErr, secondErr)
}

// Computed has the values that Sources.Values computes.
type Computed struct {
	Values map[string]any
	// Skipped is the number of patch steps whose path no longer exists.
	Skipped int
}

// Values merges static values, effective settings and defaults, and replays earlier patches. It
// doesn't validate the result; see Check.
func (s *Sources) Values(settings map[string]any, patches output.ValuesPatch) (Computed, error) {
	values := Merge(s.Static, settings)
	if s.Schemas.Values != nil {
		values = s.Schemas.Values.Default(values)
	}
	replayed, skipped, err := patches.Replay(values)
	if err != nil {
		return Computed{}, fmt.Errorf("replay the patches of hooks: %w", err)
	}
	return Computed{Values: replayed, Skipped: skipped}, nil
}

// Check validates values against their schema. Without a schema, all values are valid.
func (s *Sources) Check(ctx context.Context, values map[string]any, check schema.Check) error {
	if s.Schemas.Values == nil {
		return nil
	}
	return s.Schemas.Values.Validate(ctx, values, check)
}

// Patch applies a new patch of a hook. changed is false if the values stay equal.
func (s *Sources) Patch(
	ctx context.Context, values map[string]any, patch output.ValuesPatch,
) (next map[string]any, changed bool, err error) {
	next, err = patch.Apply(values)
	if err != nil {
		return nil, false, err
	}
	if object.Equal(values, next) {
		return values, false, nil
	}
	if err := s.Check(ctx, next, schema.Check{Old: values}); err != nil {
		return nil, false, fmt.Errorf("values patch: %w", err)
	}
	return next, true, nil
}

// Merge merges over into a copy of base. It merges maps and replaces all other values.
func Merge(base, over map[string]any) map[string]any {
	out := object.Object{Body: base}.DeepCopy().Body
	if out == nil {
		out = map[string]any{}
	}
	for key, value := range (object.Object{Body: over}).DeepCopy().Body {
		below, isMap := out[key].(map[string]any)
		above, bothMaps := value.(map[string]any)
		if isMap && bothMaps {
			out[key] = Merge(below, above)
			continue
		}
		out[key] = value
	}
	return out
}
