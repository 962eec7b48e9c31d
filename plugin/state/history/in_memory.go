package history

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// NewInMemory returns an empty history for the revisions of another tool. key is that of the hashes in their entries.
func NewInMemory(at state.Address, key []byte) *History {
	h := newHistory(&state.Record{Manifest: at.Manifest, Qualifier: at.Qualifier})
	h.hasher = mask.Hasher{Key: key}
	return h
}

// Append adds a revision to a result of NewInMemory, and counts its changes. Its number must be the highest.
func (h *History) Append(r Revision, entries []state.Entry) {
	r.Counts = countChanges(h.versions.at(latest), h.versions.convert(latest, entries))
	h.add(r, entries)
}
