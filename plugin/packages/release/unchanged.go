package release

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// isUnchanged reports whether the templates still render a deployed revision. It renders them in
// the mode of that revision, because a new mode alone is no change. A new version or new settings
// must also change nothing as an upgrade, where they may add a migration.
func (u *upgrade) isUnchanged(ctx context.Context, last *Revision) (bool, error) {
	if u.Maintenance && last.Maintenance {
		return true, u.useMode(ctx, last.rendering.Mode) // nothing is compared, but the caller needs the endpoints
	}
	modes := []Mode{last.rendering.Mode}
	if u.IsChanged {
		modes = []Mode{u.nextMode(), last.rendering.Mode}
	}
	for _, m := range modes {
		if err := u.useMode(ctx, m); err != nil {
			return false, err
		}
		same, err := u.matches(ctx, last)
		if err != nil {
			return false, err
		}
		if !same {
			return false, nil
		}
	}
	return true, nil
}

// matches reports whether the rendered objects and hooks are those of a revision. It ignores tests,
// and the random parts of hooks.
func (u *upgrade) matches(ctx context.Context, last *Revision) (bool, error) {
	if u.checksum == last.Checksum {
		return true, nil
	}
	if err := u.load(ctx); err != nil {
		return false, err
	}
	sum, err := (Request{Objects: u.Objects, Hooks: last.Hooks}).Checksum()
	if err != nil {
		return false, err
	}
	if sum != last.Checksum {
		return false, nil
	}
	stored := withoutTests(last.Hooks)
	rendered := withoutTests(u.Hooks)
	if matchesHooks(stored, rendered, rendered) {
		return true, nil
	}
	again, err := u.render(ctx, u.outcome.Mode)
	return err == nil && matchesHooks(stored, rendered, withoutTests(again.Hooks)), err
}

// isTest reports whether only helm test runs a hook.
func isTest(h helm.Hook) bool {
	rules, err := nelm.ReadHook(h)
	return err == nil && !slices.ContainsFunc(rules.On, func(m nelm.Moment) bool { return m.Action != nelm.Test })
}

func withoutTests(hooks []helm.Hook) []helm.Hook {
	return slice.Reject(hooks, isTest)
}

// matchesHooks compares stored hooks with two renderings of the same input.
func matchesHooks(stored, first, second []helm.Hook) bool {
	if len(stored) != len(first) || len(first) != len(second) {
		return false
	}
	for i := range stored {
		if !matchesValue(stored[i].Object.Body, first[i].Object.Body, second[i].Object.Body) {
			return false
		}
	}
	return true
}

// matchesValue compares a stored value with two renderings of it. It ignores the scalars in which
// the renderings differ, because they are random.
func matchesValue(stored, first, second any) bool {
	switch first := first.(type) {
	case map[string]any:
		old, _ := stored.(map[string]any)
		again, _ := second.(map[string]any)
		for key, value := range first {
			_, exists := old[key]
			if !exists || !matchesValue(old[key], value, again[key]) {
				return false
			}
		}
		return len(old) == len(first)
	case []any:
		old, _ := stored.([]any)
		again, _ := second.([]any)
		if len(old) != len(first) || len(again) != len(first) {
			return false
		}
		for i, value := range first {
			if !matchesValue(old[i], value, again[i]) {
				return false
			}
		}
		return true
	}
	return object.Equal(stored, first) || !object.Equal(first, second)
}
