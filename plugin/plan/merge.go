package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// merged returns the live object with the desired fields set and the removed fields deleted. Fields
// of other managers stay. The result is the full body for changes that a server-side apply can't
// make.
func merged(live, send map[string]any, e evidence) map[string]any {
	body, _ := overlay(e.schema, fields.Some(live), fields.Some(send)).V.(map[string]any)
	for _, p := range e.removedFields() {
		body = e.withoutField(body, p)
	}
	return e.withoutHistory(body, send)
}

// removedFields lists the last-applied fields that were removed from the files. Each path is the
// outermost missing field, because a default inside it would otherwise keep the field.
func (e evidence) removedFields() []fieldpath.Path {
	var out []fieldpath.Path
	for _, f := range e.cmp.Findings {
		if f.Desired.OK || f.Excluded || judge(f, e.ownership) != VerdictRemove {
			continue
		}
		p := outermost(e.schema, e.desired, f.Path)
		if !slices.ContainsFunc(out, p.Equals) {
			out = append(out, p)
		}
	}
	return out
}

// outermost returns the first field along a path that the body lacks. It skips metadata, maps with
// arbitrary keys and keyed lists. Other users may have added entries to them that have no owner.
func outermost(s *cluster.Schema, body map[string]any, p fieldpath.Path) fieldpath.Path {
	if len(p) == 0 || p[0].FieldName == nil || *p[0].FieldName == "metadata" {
		return p
	}
	for i := range p {
		at := p[:i+1]
		s = fields.SchemaAt(s, p[i:i+1])
		shared := !s.Known() || s.AnyKeys() || s.ListType() != cluster.ListAtomic
		if !shared && !fields.Lookup(body, at).OK {
			return at
		}
	}
	return p
}

// withoutField removes a field with its content, except fields that other managers own. A parent
// that the files lack too, and that is empty afterwards, is removed with it.
func (e evidence) withoutField(body map[string]any, p fieldpath.Path) map[string]any {
	held := e.ownership.Theirs()
	for _, element := range p[:len(p)-1] {
		held = held.WithPrefix(element)
	}
	have := fields.Lookup(body, p)
	if !have.OK {
		return body
	}
	if kept, ok := extractAt(fields.SchemaAt(e.schema, p), have.V, held, p[len(p)-1]); ok {
		return fields.Set(body, p, kept)
	}
	body = fields.Remove(body, p)
	for p = p[:len(p)-1]; len(p) > 0 && !fields.Lookup(e.desired, p).OK && isEmpty(fields.Lookup(body, p).V); p = p[:len(p)-1] {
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
// another manager owns them.
func (e evidence) withoutHistory(body, send map[string]any) map[string]any {
	theirs := e.ownership.Theirs()
	list := marks()
	for _, key := range historyAnnotations() {
		list = append(list, mark{"annotations", key})
	}
	for _, m := range list {
		p := fieldpath.MakePathOrDie("metadata", m.field, m.key)
		if !fields.Lookup(send, p).OK && !compare.Holds(theirs, p) {
			body = withoutMetadata(body, m.field, m.key)
		}
	}
	return body
}

// overlay merges a desired value into a live value, like a server-side apply. It merges maps and
// keyed lists, and replaces everything else.
func overlay(s *cluster.Schema, live, want fields.Value) fields.Value {
	switch wv := want.V.(type) {
	case map[string]any:
		lv, ok := live.V.(map[string]any)
		if !ok || s.MapAtomic() {
			return want
		}
		out := fields.Copy(lv)
		for k, v := range wv {
			out[k] = overlay(s.Field(k), fields.Get(lv, k), fields.Some(v)).V
		}
		return fields.Some(out)
	case []any:
		lv, ok := live.V.([]any)
		if !ok {
			return want
		}
		return fields.Some(overlayList(s, lv, wv))
	default:
		return want
	}
}

func overlayList(s *cluster.Schema, live, want []any) []any {
	switch {
	case s.ListType() == cluster.ListSet:
		return overlayKeyed(s, fields.IndexByValue(live), fields.IndexByValue(want))
	case s.ListType() == cluster.ListMap:
		l, lok := fields.IndexByKey(s, live)
		w, wok := fields.IndexByKey(s, want)
		if lok && wok {
			return overlayKeyed(s, l, w)
		}
	case !s.Known():
		return overlayPositions(live, want)
	}
	return want
}

func overlayKeyed(s *cluster.Schema, live, want fields.KeyIndex) []any {
	out := []any{}
	for _, id := range mergedOrder(live.Ids(), want.Ids()) {
		v := live.Get(id)
		if w := want.Get(id); w.OK {
			v = overlay(s.Item(), v, w)
		}
		out = append(out, v.V)
	}
	return out
}

// overlayPositions merges the elements of a list that the server doesn't describe.
func overlayPositions(live, want []any) []any {
	out := make([]any, len(want))
	for i, v := range want {
		out[i] = overlay(nil, fields.Index(live, i), fields.Some(v)).V
	}
	return out
}

// mergedOrder returns the keys of two lists in the order of a server-side apply: the desired
// elements in their order, and the others as close to their old place as possible.
func mergedOrder(live, want []string) []string {
	inLive, inWant, done := setOf(live), setOf(want), map[string]bool{}
	shared := slices.DeleteFunc(slices.Clone(want), func(id string) bool { return !inLive[id] })
	out := make([]string, 0, len(live)+len(want))
	for len(live) > 0 || len(want) > 0 {
		for len(shared) > 0 && done[shared[0]] {
			shared = shared[1:]
		}
		switch {
		case len(live) > 0 && !inWant[live[0]]:
			out, live = append(out, live[0]), live[1:]
		case len(live) > 0 && (len(shared) == 0 || live[0] != shared[0]):
			live = live[1:] // it has another position among the desired elements
		default:
			done[want[0]] = true
			out, want = append(out, want[0]), want[1:]
		}
	}
	return out
}

func setOf(ids []string) map[string]bool {
	out := make(map[string]bool, len(ids))
	for _, id := range ids {
		out[id] = true
	}
	return out
}
