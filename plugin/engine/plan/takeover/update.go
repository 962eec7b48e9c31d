package takeover

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// Update is the change of one live object.
type Update struct {
	Schema    *openapi.Schema
	Ownership compare.Ownership
	// Live is the unmodified live object. Desired is the compared body, and Send is the body of
	// the server-side apply.
	Live, Desired, Send map[string]any
	// Removed has the last-applied fields that were removed from the files and have no other owner.
	Removed []fieldpath.Path
}

// TakesOver reports whether writing the object takes over fields. It does in three cases:
//   - An adopted manager owns a desired field, or a field that this apply removes.
//   - The object still has the bookkeeping of another tool.
//   - A field is removed, and our managedFields entry uses other field names than the server.
func (u Update) TakesOver() bool {
	removed := u.outermostRemoved()
	if len(removed) > 0 && u.Ownership.HasRenamedFields() {
		return true
	}
	var finder fields.Finder
	moves := func(p fieldpath.Path) bool {
		return finder.Lookup(u.Send, p).OK || (IsHistory(p) && fields.Lookup(u.Live, p).OK)
	}
	for _, entry := range u.Ownership.Entries {
		if u.Ownership.IsOurs(entry.Author) || !u.Ownership.Adopted(entry.Author) {
			continue
		}
		isHeld := func(p fieldpath.Path) bool { return compare.Holds(entry.Fields, p) }
		if containsPath(entry.Fields, moves) ||
			slices.ContainsFunc(removed, isHeld) {
			return true
		}
	}
	return holdsHistory(u.Live, u.Send, u.Ownership.Owned())
}

// containsPath reports whether a path of the set matches.
func containsPath(set *fieldpath.Set, matches func(fieldpath.Path) bool) bool {
	found := false
	set.Iterate(func(p fieldpath.Path) { found = found || matches(p) }) // Iterate can't stop early
	return found
}

// holdsHistory reports whether the live object still has the bookkeeping of another tool that
// our entry of managedFields owns. An interrupted takeover may have left it behind.
func holdsHistory(live, send map[string]any, ours *fieldpath.Set) bool {
	return containsPath(ours, func(p fieldpath.Path) bool {
		return IsHistory(p) && fields.Lookup(live, p).OK && !fields.Lookup(send, p).OK
	})
}

// Merge returns the live object with the desired fields set and the removed fields deleted. Fields
// of other managers stay. The result is the full body for changes that a server-side apply can't
// make.
func (u Update) Merge() map[string]any {
	body, _ := overlay(u.Schema, fields.Some(u.Live), fields.Some(u.Send)).V.(map[string]any)
	theirs := u.Ownership.Theirs()
	for _, p := range u.outermostRemoved() {
		body = u.withoutField(body, p, theirs)
	}
	return u.withoutHistory(body, theirs)
}

// Without removes fields from a body, even if other managers own them.
func (u Update) Without(body map[string]any, paths []fieldpath.Path) map[string]any {
	for _, p := range paths {
		body = u.withoutField(body, p, fieldpath.NewSet())
	}
	return body
}

// outermostRemoved replaces each removed path by its outermost missing field, because a default
// inside that field would otherwise keep it.
func (u Update) outermostRemoved() []fieldpath.Path {
	var out []fieldpath.Path
	var finder fields.Finder
	seen := fieldpath.NewSet()
	for _, p := range u.Removed {
		p = outermost(&finder, u.Schema, u.Desired, p)
		if !seen.Has(p) {
			seen.Insert(p)
			out = append(out, p)
		}
	}
	return out
}

// outermost returns the first field along a path that the body lacks. It skips metadata, maps with
// arbitrary keys and keyed lists. Other users may have added entries to them that have no owner.
func outermost(finder *fields.Finder, s *openapi.Schema, body map[string]any, p fieldpath.Path) fieldpath.Path {
	if len(p) == 0 || p[0].FieldName == nil || *p[0].FieldName == "metadata" {
		return p
	}
	for i := range p {
		at := p[:i+1]
		s = fields.SchemaAt(s, p[i:i+1])
		shared := !s.IsKnown() || s.HasAnyKeys() || s.ListType() != openapi.ListAtomic
		if !shared && !finder.Lookup(body, at).OK {
			return at
		}
	}
	return p
}

// withoutField removes a field with its content, except the fields in theirs. A parent that the
// files lack too, and that is empty afterwards, is removed with it.
func (u Update) withoutField(body map[string]any, p fieldpath.Path, theirs *fieldpath.Set) map[string]any {
	for _, element := range p[:len(p)-1] {
		theirs = theirs.WithPrefix(element)
	}
	have := fields.Lookup(body, p)
	if !have.OK {
		return body
	}
	if kept, ok := extractAt(fields.SchemaAt(u.Schema, p), have.V, theirs, p[len(p)-1]); ok {
		return fields.Set(body, p, kept)
	}
	body = fields.Remove(body, p)
	for p = p[:len(p)-1]; len(p) > 0 && !fields.Lookup(u.Desired, p).OK && isEmpty(fields.Lookup(body, p).V); p = p[:len(p)-1] {
		body = fields.Remove(body, p)
	}
	return body
}

func isEmpty(v any) bool {
	switch t := v.(type) {
	case map[string]any:
		return len(t) == 0
	case []any:
		return len(t) == 0
	default:
		return false
	}
}

// withoutHistory removes the marks and history annotations of other tools, unless they are sent or
// in theirs.
func (u Update) withoutHistory(body map[string]any, theirs *fieldpath.Set) map[string]any {
	list := marks()
	for _, key := range compare.HistoryAnnotations() {
		list = append(list, Mark{"annotations", key})
	}
	for _, m := range list {
		p := fieldpath.MakePathOrDie("metadata", m.field, m.key)
		if !fields.Lookup(u.Send, p).OK && !compare.Holds(theirs, p) {
			body = compare.WithoutMetadata(body, m.field, m.key)
		}
	}
	return body
}
