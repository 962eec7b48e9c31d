package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// fieldsWhere returns the paths of a set that pass keep.
func fieldsWhere(set *fieldpath.Set, keep func(fieldpath.Path) bool) *fieldpath.Set {
	out := fieldpath.NewSet()
	for p := range set.All() {
		if keep(p) {
			out.Insert(p.Copy())
		}
	}
	return out
}

// holdsHistory reports whether the live object still has the bookkeeping of another tool that
// our entry of managedFields owns. Earlier versions left it behind if a takeover was interrupted.
func holdsHistory(live, send map[string]any, ours *fieldpath.Set) bool {
	found := false
	ours.Iterate(func(p fieldpath.Path) { // Iterate can't stop early
		found = found || isHistory(p) && fields.Lookup(live, p).OK && !fields.Lookup(send, p).OK
	})
	return found
}

// takesOver reports whether writing the object takes over fields. It does in three cases:
//   - An adopted manager owns a desired field, or a field that this apply removes.
//   - The object still has the bookkeeping of another tool.
//   - A field is removed, and our managedFields entry uses other field names than the server.
func takesOver(o *Object, e evidence) bool {
	removedFields := e.removedFields()
	if len(removedFields) > 0 && e.ownership.Renamed() {
		return true
	}
	moves := func(p fieldpath.Path) bool {
		return fields.Lookup(o.Send, p).OK || isHistory(p) && fields.Lookup(o.Live, p).OK
	}
	for _, entry := range e.ownership.Entries {
		if e.ownership.Ours(entry.Author) || !e.ownership.Adopted(entry.Author) {
			continue
		}
		if !fieldsWhere(entry.Fields, moves).Empty() ||
			slices.ContainsFunc(removedFields, func(p fieldpath.Path) bool { return compare.Holds(entry.Fields, p) }) {
			return true
		}
	}
	return holdsHistory(o.Live, o.Send, e.ownership.Owned())
}

// dropUnusedPatch drops the patch unless the object is updated or adopted. An unchanged object is
// written if a record adopts it.
func (o *Object) dropUnusedPatch(e evidence) {
	switch {
	case e.adopts && o.Op == OpNone:
		o.Op = OpAdopt
	case o.Op != OpUpdate:
		o.Patch = nil
	}
}

// withoutGuesses drops the guessed findings at which the dry-run changes nothing. The server
// records its defaults as fields of the tool that created the object, so managedFields alone can't
// distinguish them from applied fields.
func withoutGuesses(e evidence) []compare.Finding {
	var server []compare.Finding
	if e.result != nil {
		server = compare.Exact(e.result, e.live, e.schema, e.custom).Findings
	}
	return slices.DeleteFunc(slices.Clone(e.cmp.Findings), func(f compare.Finding) bool {
		return f.Guessed && !relatedToAny(f, server)
	})
}
