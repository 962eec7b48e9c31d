package history

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Hook is a hook of a chart that a run had to run. It is optional in format 5.
type Hook struct {
	Ref object.Ref `json:"ref"`
	// ContentHash is only set for a ConfigMap or a Secret that outlasts the run. The other fields are as in state.Entry.
	// Body is nil if the content isn't stored.
	ContentHash string         `json:"contentHash,omitempty"`
	Body        map[string]any `json:"body,omitempty"`
	Hidden      []object.Path  `json:"hidden,omitempty"`
	Outlines    mask.Outlines  `json:"outlines,omitempty"`
}

// UnknownContent is the hash of a content that can't be hashed. It equals no other content.
const UnknownContent = "unknown"

// Entry describes the object of the hook for a manifest.
func (h Hook) Entry(manifest string) state.Entry {
	key := state.Key{Manifest: manifest, Version: "v1", Kind: h.Ref.Kind, Namespace: h.Ref.Namespace, Name: h.Ref.Name}
	return state.Entry{Key: key, ContentHash: h.ContentHash, Body: h.Body, Hidden: h.Hidden, Outlines: h.Outlines}
}

// FindLastingHooks returns the ConfigMaps and Secrets as hooks had left them at the end of a revision.
func (h *History) FindLastingHooks(number int) map[object.Ref]Hook {
	found := map[object.Ref]Hook{}
	for _, r := range slices.Backward(h.Revisions) {
		switch {
		case r.Number > number, r.Result == RolledBack, r.Settings.IsRejected:
		case r.RollbackTo > 0:
			number = r.RollbackTo
		default:
			for _, hook := range r.Settings.Hooks {
				if _, isKnown := found[hook.Ref]; !isKnown && hook.ContentHash != "" {
					found[hook.Ref] = hook
				}
			}
		}
	}
	return found
}

// dropExposedHooks drops each body that has a plain value where another version of its object hides one.
func (h *History) dropExposedHooks() {
	hidden := map[object.Ref][]object.Path{}
	for _, r := range h.Revisions {
		for _, hook := range r.Settings.Hooks {
			hidden[hook.Ref] = append(hidden[hook.Ref], hook.Outlines.Exclude(hook.Hidden)...)
		}
	}
	for _, r := range h.Revisions {
		for i, hook := range r.Settings.Hooks {
			isExposed := func(p object.Path) bool { return p.In(hook.Body) != nil && !mask.IsKeyed(p.In(hook.Body)) }
			if slices.ContainsFunc(hidden[hook.Ref], isExposed) {
				r.Settings.Hooks[i] = Hook{Ref: hook.Ref, ContentHash: hook.ContentHash}
			}
		}
	}
}
