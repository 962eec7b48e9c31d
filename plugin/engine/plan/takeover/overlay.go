package takeover

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// overlay merges a desired value into a live value, like a server-side apply. It merges maps and
// keyed lists, and replaces everything else.
func overlay(s *openapi.Schema, live, want fields.Value) fields.Value {
	switch wv := want.V.(type) {
	case map[string]any:
		lv, ok := live.V.(map[string]any)
		if !ok || s.IsAtomicMap() {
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

func overlayList(s *openapi.Schema, live, want []any) []any {
	switch {
	case s.ListType() == openapi.ListSet:
		return overlayKeyed(s, fields.IndexByValue(live), fields.IndexByValue(want))
	case s.ListType() == openapi.ListMap:
		l, lok := fields.IndexByKey(s, live)
		w, wok := fields.IndexByKey(s, want)
		if lok && wok {
			return overlayKeyed(s, l, w)
		}
	case !s.IsKnown():
		return overlayPositions(live, want)
	}
	return want
}

func overlayKeyed(s *openapi.Schema, live, want fields.KeyIndex) []any {
	out := []any{}
	for _, id := range mergeOrder(live.Ids(), want.Ids()) {
		v := live.Get(id)
		w := want.Get(id)
		if w.OK {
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

// mergeOrder returns the keys of two lists in the order of a server-side apply: the desired
// elements in their order, and the others as close to their old place as possible.
func mergeOrder(live, want []string) []string {
	inLive := newSet(live)
	inWant := newSet(want)
	done := map[string]bool{}
	shared := slice.Filter(want, func(id string) bool { return inLive[id] })
	out := make([]string, 0, len(live)+len(want))
	for len(live) > 0 || len(want) > 0 {
		for len(shared) > 0 && done[shared[0]] {
			shared = shared[1:]
		}
		switch {
		case len(live) > 0 && !inWant[live[0]]:
			out = append(out, live[0])
			live = live[1:]
		case len(live) > 0 && (len(shared) == 0 || live[0] != shared[0]):
			live = live[1:] // it has another position among the desired elements
		default:
			done[want[0]] = true
			out = append(out, want[0])
			want = want[1:]
		}
	}
	return out
}

func newSet(ids []string) map[string]bool {
	out := make(map[string]bool, len(ids))
	for _, id := range ids {
		out[id] = true
	}
	return out
}
