package history

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Exposure is a stored body with plain passwords, as format 5 allows it.
type Exposure struct {
	Ref object.Ref
	// Needed are the passwords that a rollback to one of the last good revisions needs, and that the object no longer has.
	Needed mask.Originals
	// IsHook is set for the object of a hook. The secret history keeps no values of these.
	IsHook bool
	// hide replaces the body in the History.
	hide func()
}

// NewPasswordHasher returns the hasher for FindExposures. It knows the copies of the values of Secrets.
func (h *History) NewPasswordHasher() mask.Hasher {
	return mask.Hasher{Key: h.hasher.Key, Secrets: h.FindInSecrets(slices.Collect(maps.Values(h.bodies)))}
}

// FindExposures returns the bodies with plain passwords, including those that are only in the record.
func (h *History) FindExposures(hasher mask.Hasher) []Exposure {
	return append(h.findExposedObjects(hasher), h.findExposedHooks(hasher)...)
}

func (h *History) findExposedObjects(hasher mask.Hasher) (all []Exposure) {
	ends := h.listRestorableEnds()
	isRestorable := sets.New[contentID]()
	current := map[object.Ref]state.Entry{}
	for _, v := range h.versions {
		if slices.ContainsFunc(ends, v.existsAt) {
			isRestorable.Insert(v.contentID)
		}
		if v.To == 0 {
			current[v.ref()] = h.bodies[v.contentID]
		}
	}
	for id, e := range h.bodies {
		hidden, values := e.HidePasswords(hasher)
		if len(values) == 0 {
			continue
		}
		found := Exposure{Ref: id.ref(), hide: func() { h.replaceContent(id, hidden) }}
		if isRestorable.Has(id) {
			found.Needed = selectLost(values, hidden, current[id.ref()], hasher)
		}
		all = append(all, found)
	}
	return all
}

func (h *History) findExposedHooks(hasher mask.Hasher) (all []Exposure) {
	last, _ := h.Last()
	current := h.FindLastingHooks(last.Number)
	isRestorable := sets.New[string]()
	for _, r := range h.listRestorableRevisions() {
		for _, contents := range h.FindLastingHooks(r.Number) {
			isRestorable.Insert(contents[0].ContentHash)
		}
	}
	for _, r := range h.Revisions {
		for i, hook := range r.Settings.Hooks {
			hidden, values := hook.Entry(h.Manifest).HidePasswords(hasher)
			if len(values) == 0 {
				continue
			}
			found := Exposure{Ref: hook.Ref, IsHook: true, hide: func() {
				stored := &r.Settings.Hooks[i]
				stored.Body = hidden.Body
				stored.Hidden = hidden.Hidden
				stored.Outlines = hidden.Outlines
			}}
			if isRestorable.Has(hook.ContentHash) {
				found.Needed = selectLost(values, hidden, current.Intended(hook.Ref).Entry(h.Manifest), hasher)
			}
			all = append(all, found)
		}
	}
	return all
}

// selectLost returns the values that an earlier entry needs, and that the current one lacks.
func selectLost(values mask.Originals, earlier, current state.Entry, hasher mask.Hasher) mask.Originals {
	current, _ = current.HidePasswords(hasher)
	lost := sets.New(earlier.ListHashes()...).Delete(current.ListHashes()...)
	maps.DeleteFunc(values, func(hash string, _ []byte) bool { return !lost.Has(hash) })
	return values
}

// replaceContent gives a content another body and hash in all revisions.
func (h *History) replaceContent(old contentID, e state.Entry) {
	delete(h.bodies, old)
	h.learn([]state.Entry{e})
	for i, v := range h.versions {
		if v.contentID == old {
			h.versions[i].contentID = identify(e)
		}
	}
}

// HidePasswords stores the history with hashes in these bodies. Call it before the record gets its hashes: the history
// then has the bodies of both forms, so a kill between the two writes loses none.
func (w *Writer) HidePasswords(ctx context.Context, exposures []Exposure) error {
	for _, e := range exposures {
		e.hide()
	}
	return w.save(ctx, w.record.Entries())
}
