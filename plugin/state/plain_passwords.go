package state

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Format 5 allows plain passwords in bodies, for example in files. This file replaces them by hashes.

// MayHavePlainPasswords reports whether the record or its history may need HidePasswords.
func (r *Record) MayHavePlainPasswords() bool { return r.Exists && !r.LastRun.HidesPasswords }

// NotePlainPasswords notes that the history gets bodies of a record that may have plain passwords. Call it before the
// first Save.
func (s *Session) NotePlainPasswords() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hidesPasswords = false
}

// HidePasswords returns the entry with hashes in place of its plain passwords, and the values of the new hashes. These
// are empty if the entry has no such password.
func (e Entry) HidePasswords(h mask.Hasher) (Entry, mask.Originals) {
	body, added, values := h.HidePlain(e.LastApplied())
	if len(added) == 0 {
		return e, nil
	}
	e.ContentHash, _ = mask.HashStored(body) // it was read from JSON
	e.Body = body
	e.packed = nil
	e.InputKey = "" // like the earlier content hash, it could confirm a guessed password
	e.Outlines = slices.Concat(e.Outlines, added)
	e.Hidden = slices.SortedFunc(slices.Values(slices.Concat(e.Hidden, added.Paths())), slices.Compare[object.Path])
	return e, values
}

// HasPlainHooks reports whether a stored hook has a plain password.
func (r *Record) HasPlainHooks(h mask.Hasher) bool {
	_, hasChanged := hideInHooks(r.Renderings, h)
	return hasChanged
}

func hideInHooks(renderings []Rendering, h mask.Hasher) (out []Rendering, hasChanged bool) {
	out = slices.Clone(renderings)
	for i, r := range out {
		out[i].HookBodies = nil
		for _, hook := range r.UnpackHooks() {
			e, values := Entry{Body: hook.Body, Hidden: hook.Hidden, Outlines: hook.Outlines}.HidePasswords(h)
			hasChanged = hasChanged || len(values) > 0
			packed, err := HookBody{Body: e.Body, Hidden: e.Hidden, Outlines: e.Outlines, Template: hook.Template}.pack()
			if err == nil { // a diff can do without the hook
				out[i].HookBodies = append(out[i].HookBodies, packed)
			}
		}
	}
	return out, hasChanged
}

// HidePasswords replaces the plain passwords of the entries and hooks. isComplete says that the history has none either.
// The record keeps its last run. Save writes the change.
func (s *Session) HidePasswords(h mask.Hasher, isComplete bool) {
	s.KeepLastRun()
	for _, e := range s.record.Entries {
		if hidden, values := e.HidePasswords(h); len(values) > 0 {
			s.Applied(hidden)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if renderings, hasChanged := hideInHooks(s.record.Renderings, h); hasChanged {
		s.record.Renderings = renderings
		s.hasUnsavedBodies = true
	}
	s.hidesPasswords = isComplete
	s.hasUnsavedBodies = s.hasUnsavedBodies || isComplete
}
