package history

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Hook is a hook of a chart that a run had to run, or the object of one after a rollback. It is optional in format 5.
type Hook struct {
	Ref object.Ref `json:"ref"`
	// ContentHash is only set for a ConfigMap or a Secret that outlasts the run. The other fields are as in state.Entry.
	// Body is nil if the content isn't stored.
	ContentHash string         `json:"contentHash,omitempty"`
	Body        map[string]any `json:"body,omitempty"`
	Hidden      []object.Path  `json:"hidden,omitempty"`
	Outlines    mask.Outlines  `json:"outlines,omitempty"`
	// IsUncertain is set if the object may also have the content from before, completely or partly.
	IsUncertain bool `json:"uncertain,omitempty"`
}

// UnknownContent is the hash of a content that can't be hashed. It equals no other content.
const UnknownContent = "unknown"

// Entry describes the object of the hook for a manifest.
func (h Hook) Entry(manifest string) state.Entry {
	key := state.Key{Manifest: manifest, Version: "v1", Kind: h.Ref.Kind, Namespace: h.Ref.Namespace, Name: h.Ref.Name}
	return state.Entry{Key: key, ContentHash: h.ContentHash, Body: h.Body, Hidden: h.Hidden, Outlines: h.Outlines}
}

// LastingHooks has the contents that the ConfigMaps and Secrets of hooks may have, the intended one first. An object
// only has several after an incomplete rollback.
type LastingHooks map[object.Ref][]Hook

// Intended returns the first content of an object. It has no hash if no revision describes it.
func (l LastingHooks) Intended(ref object.Ref) Hook {
	if len(l[ref]) == 0 {
		return Hook{Ref: ref}
	}
	return l[ref][0]
}

// FindLastingHooks returns the objects of hooks at the end of a revision.
func (h *History) FindLastingHooks(number int) LastingHooks {
	found := LastingHooks{}
	ends := map[int]LastingHooks{}
	for _, r := range h.Revisions {
		if r.Number > number {
			break
		}
		if r.Result != RolledBack && !r.Settings.IsRejected {
			found = found.after(r, ends[r.RollbackTo])
		}
		ends[r.Number] = found
	}
	return found
}

// after returns the contents at the end of a run. A rollback may have restored any object that it doesn't list, since the
// list is optional. destination is nil if the history has dropped that revision.
func (l LastingHooks) after(r Revision, destination LastingHooks) LastingHooks {
	next := maps.Clone(l)
	isUnfinishedRollback := r.RollbackTo > 0 && !r.IsGood()
	isListed := map[object.Ref]bool{}
	for _, hook := range r.Settings.Hooks {
		isListed[hook.Ref] = true
		switch {
		case hook.ContentHash == "":
		case hook.IsUncertain || isUnfinishedRollback:
			next.prepend(hook)
		default:
			next[hook.Ref] = []Hook{hook}
		}
	}
	if r.RollbackTo == 0 {
		return next
	}
	for ref := range sets.KeySet(l).Union(sets.KeySet(destination)) {
		if !isListed[ref] {
			next.prepend(destination.Intended(ref))
		}
	}
	return next
}

func (l LastingHooks) prepend(hook Hook) {
	others := slice.Reject(l[hook.Ref], func(other Hook) bool { return other.ContentHash == hook.ContentHash })
	l[hook.Ref] = append([]Hook{hook}, others...)
}

// WithoutContent returns the hook with only the hash of its content.
func (h Hook) WithoutContent() Hook {
	return Hook{Ref: h.Ref, ContentHash: h.ContentHash, IsUncertain: h.IsUncertain}
}

// NewHook is the inverse of Hook.Entry.
func NewHook(e state.Entry) Hook {
	return Hook{Ref: e.Key.Ref(), ContentHash: e.ContentHash, Body: e.Body, Hidden: e.Hidden, Outlines: e.Outlines}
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
				r.Settings.Hooks[i] = hook.WithoutContent()
			}
		}
	}
}
