package releases

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// The record has two hashes of a hook with generated values. That of its sample is the same in every
// rendering. That of the hook itself matches if the chart finds these values with lookup later on.

// hashHooks returns the hashes for the record. It returns nil if the key or the samples are missing.
func (s Set) hashHooks(r builder.Release) *state.HookHashes {
	if len(r.Hooks) == 0 {
		return &state.HookHashes{}
	}
	if len(s.Hasher.Key) == 0 || !r.HasHookSamples() {
		return nil
	}
	var hashes []string
	for _, h := range slices.Concat(r.Hooks, r.HookSamples) {
		hashes = append(hashes, s.hashHook(h))
	}
	return &state.HookHashes{KeyID: s.hash(nil), Hashes: slices.Compact(slices.Sorted(slices.Values(hashes)))}
}

func (s Set) hashHook(h helm.Hook) string {
	text, _ := object.EncodeJSON(h.Object.Body) // a body is a JSON value
	return s.hash(text)
}

func (s Set) hash(text []byte) string { return state.HashHook(s.Hasher.Key, text) }

// AddHookSamples sets the samples that need another rendering. A release whose hooks are all recorded
// needs no such rendering.
func (s Set) AddHookSamples(ctx context.Context) error {
	for _, result := range s.Results {
		for i := range result.Releases {
			r := &result.Releases[i]
			if r.FindHookSamples == nil || !s.Selected[result.Manifest] {
				continue
			}
			last, _ := findRendering(s.Records[result.Manifest], *r)
			r.HookSamples = r.Hooks
			isUnknown := func(h helm.Hook) bool {
				return canRun(h) && (last.Hooks == nil || !slices.Contains(last.Hooks.Hashes, s.hashHook(h)))
			}
			if !slices.ContainsFunc(r.Hooks, isUnknown) {
				continue
			}
			var err error
			r.HookSamples, err = r.FindHookSamples(ctx)
			if err != nil {
				return fmt.Errorf("render release %s again, to find the generated values of its hooks: %w", r.Name, err)
			}
		}
	}
	return nil
}

// HasHooksToHash reports whether a record of the run gets hashes of hooks, which need the hash key.
func (s Set) HasHooksToHash() bool {
	return slices.ContainsFunc(s.listApplied(), func(r Hooked) bool { return len(r.HookSamples) > 0 })
}

// describeChangedHooks returns a sentence for each result of findChangedHooks.
func (s Set) describeChangedHooks(r Hooked) (changes []string) {
	hooks, isCertain := s.findChangedHooks(r)
	verdict := "may have changed"
	if isCertain {
		verdict = "is new or has changed"
	}
	for _, h := range hooks {
		changes = append(changes, fmt.Sprintf("hook %s of release %s %s", nameHook(h), r.Name, verdict))
	}
	return changes
}

// findChangedHooks returns the hooks that are new or have changed since the last
// apply. Without comparable hashes, every hook counts if the chart or its values have changed.
func (s Set) findChangedHooks(r Hooked) (changed []helm.Hook, isComparable bool) {
	last, recorded := findRendering(s.Records[r.manifest], r.Release)
	if !recorded || last.IsBorrowed {
		return nil, false
	}
	isComparable = last.Hooks != nil &&
		(len(last.Hooks.Hashes) == 0 || (last.Hooks.KeyID == s.hash(nil) && r.HasHookSamples()))
	for i, h := range r.Hooks {
		if !canRun(h) {
			continue
		}
		isChanged := last.Inputs != r.Inputs
		if isComparable {
			isChanged = !s.isHookRecorded(last.Hooks.Hashes, r.Release, i)
		}
		if isChanged {
			changed = append(changed, h)
		}
	}
	return changed, isComparable
}

func (s Set) isHookRecorded(hashes []string, r builder.Release, i int) bool {
	return len(hashes) > 0 &&
		(slices.Contains(hashes, s.hashHook(r.HookSamples[i])) || slices.Contains(hashes, s.hashHook(r.Hooks[i])))
}

// canRun reports whether a hook has an event of apply or destroy.
func canRun(h helm.Hook) bool {
	return slices.ContainsFunc(h.Events, func(e helm.Event) bool {
		return e != helm.TestEvent && e != helm.PreRollback && e != helm.PostRollback
	})
}

// lacksHookHashes reports whether a record has nothing that shows a later change of a hook.
func (s Set) lacksHookHashes(r Hooked) bool {
	rec := s.Records[r.manifest]
	_, recorded := findRendering(rec, r.Release)
	return !recorded && r.hasHooks() && rec != nil && rec.BodiesKnown
}
