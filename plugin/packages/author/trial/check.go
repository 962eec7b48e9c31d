package trial

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// CheckSettings runs every program of the package that validates settings. It returns an error
// if one of them rejects the settings or gives no verdict, and stops there. The warnings are
// from programs that accept the settings.
func CheckSettings(
	ctx context.Context, r *hook.Runner, set *hook.Set, settings map[string]any,
) (warnings []string, err error) {
	for _, check := range set.Checks {
		validation, err := r.CheckSettings(ctx, check, settings)
		if err != nil {
			return warnings, err
		}
		if !validation.Valid {
			return warnings, fmt.Errorf("settings: %s: refused: %s", check.File, validation.Message)
		}
		for _, w := range validation.Warnings {
			warnings = append(warnings, fmt.Sprintf("settings: %s: %s", check.File, w))
		}
	}
	return warnings, nil
}

// Ready runs the readiness hooks of a set with the current values. An instance that isn't ready
// is a normal answer, and not an error. A panic is an error.
func (t *Hooks) Ready(ctx context.Context, set *hook.Set) ([]report.Readiness, error) {
	var all []report.Readiness
	for _, h := range set.Ready {
		answer := report.Readiness{Hook: h.ID, Ready: true}
		result, err := t.start(ctx, hook.Request{Hook: h, Values: t.Values, Settings: t.Settings, Source: t.Cluster})
		if result.Panic != nil {
			return all, fmt.Errorf("hook %s: %s", h.ID, t.Masker.Scrub(result.Panic.Error(), t.secrets()...))
		}
		if err != nil {
			answer.Ready = false
			answer.Message = t.Masker.Scrub(reason(err), t.secrets()...)
		}
		all = append(all, answer)
	}
	return all, nil
}

// reason returns the message of a program, or the way it ended if it printed none.
func reason(err error) string {
	var failed *hook.Error
	if errors.As(err, &failed) && failed.Stderr != "" {
		return failed.Stderr
	}
	return errorText(err)
}
