package values

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/filter"
)

// Convert converts settings from a format to the latest one. The format 0 is the latest.
func (s *Sources) Convert(ctx context.Context, settings map[string]any, from int) (map[string]any, error) {
	if from == 0 || len(s.Conversions) == 0 {
		return settings, nil
	}
	latest := len(s.Conversions) + 1
	if from < 0 || from > latest {
		return nil, fmt.Errorf("settingsVersion: wanted 1 to %d, found %d", latest, from)
	}
	for _, c := range s.Conversions[from-1:] {
		var result any
		program, err := filter.Compile("first(" + c.Program() + "\n)")
		if err == nil {
			result, err = program.Apply(ctx, settings)
		}
		if err != nil {
			return nil, fmt.Errorf("convert the settings to version %d: %w", c.Version, err)
		}
		var ok bool
		settings, ok = result.(map[string]any)
		if !ok && result != nil {
			return nil, fmt.Errorf("convert the settings to version %d: the result isn't an object", c.Version)
		}
	}
	return settings, nil
}

// convertApplied converts the settings of the last apply, so that new ones can be compared with
// them. It returns nil after a downgrade to an older format.
func (s *Sources) convertApplied(ctx context.Context, c Change) (map[string]any, error) {
	if !c.NewVersion || c.Applied == nil {
		return c.Applied, nil
	}
	if c.AppliedFormat > len(s.Conversions)+1 {
		return nil, nil
	}
	return s.Convert(ctx, c.Applied, c.AppliedFormat)
}
