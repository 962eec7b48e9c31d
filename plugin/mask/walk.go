package mask

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// walk applies mask rules to a body in place, so callers pass a copy. No other code
// knows where masked values are.
type walk struct {
	rules   []Rule
	replace func(maskedValue) any
	seen    map[string]bool // places that are done, because several rules may select the same place
	found   []maskedValue   // values that were hidden outside of annotations
}

// object applies the rules to one object. It then processes the objects inside it: the
// items of a list, and Secrets embedded in fields.
func (w *walk) object(body map[string]any, name kindName, at object.Path, extra []Rule) {
	for _, rule := range append(sensitiveRules(body), extra...) {
		w.rule(body, rule, at)
	}
	w.applyKindRules(body, name, at)
	if strings.HasSuffix(name.kind, "List") {
		w.items(body, name, at)
	}
	w.hideEmbedded(body, at)
}

// applyKindRules applies the rules for the given kind.
func (w *walk) applyKindRules(body map[string]any, name kindName, at object.Path) {
	for _, rule := range w.rules {
		if rule.selects(name.group, name.kind) {
			w.rule(body, rule, at)
		}
	}
}

func (w *walk) items(list map[string]any, name kindName, at object.Path) {
	at = extend(at, "items")
	items, ok := list["items"].([]any)
	if !ok {
		if list["items"] != nil {
			w.hideValue(list["items"], at, func(n any) { list["items"] = n })
		}
		return
	}
	for i, item := range items {
		here := extend(at, strconv.Itoa(i))
		if body, ok := item.(map[string]any); ok {
			w.object(body, kindOr(body, name.itemKind()), here, nil)
			continue
		}
		w.hideValue(item, here, func(n any) { items[i] = n })
	}
}

// hideEmbedded masks Secrets inside of other objects, such as templates. A mapping that
// only refers to a Secret has neither data nor stringData and isn't masked.
func (w *walk) hideEmbedded(value any, at object.Path) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range sortedKeys(v) {
			here := extend(at, key)
			if inner, ok := v[key].(map[string]any); ok {
				w.hideEmbeddedSecret(inner, here)
			}
			w.hideEmbedded(v[key], here)
		}
	case []any:
		for i, item := range v {
			here := extend(at, strconv.Itoa(i))
			if inner, ok := item.(map[string]any); ok {
				w.hideEmbeddedSecret(inner, here)
			}
			w.hideEmbedded(item, here)
		}
	}
}

func (w *walk) hideEmbeddedSecret(body map[string]any, at object.Path) {
	gvk := object.GVKOf(body)
	if !strings.EqualFold(gvk.Kind, "Secret") || body["data"] == nil && body["stringData"] == nil {
		return
	}
	for _, rule := range w.rules {
		if rule.Kind != "" && rule.selects(gvk.Group, gvk.Kind) {
			w.rule(body, rule, at)
		}
	}
}

func (w *walk) rule(body map[string]any, rule Rule, at object.Path) {
	for _, path := range rule.Paths {
		w.descend(body, path, at, func(any) {})
	}
	if rule.Open == nil {
		return
	}
	for _, key := range sortedKeys(body) {
		if !slices.Contains(rule.Open, key) {
			w.descend(body, object.Path{key}, at, func(any) {})
		}
	}
}

// descend follows path and hides the values that it finds. set replaces value. If the
// path continues but the value is a scalar, the rule and the object disagree about the
// structure. The value may then be secret, so it is hidden.
func (w *walk) descend(value any, path, at object.Path, set func(any)) {
	if len(path) == 0 {
		w.hide(value, at, set)
		return
	}
	switch v := value.(type) {
	case map[string]any:
		for _, key := range matchingKeys(v, path[0]) {
			w.descend(v[key], path[1:], extend(at, key), func(n any) { v[key] = n })
		}
	case []any:
		for i := range v {
			if rest, selected := listStep(path, i, v[i]); selected {
				w.descend(v[i], rest, extend(at, strconv.Itoa(i)), func(n any) { v[i] = n })
			}
		}
	case nil:
	default:
		w.hideValue(value, at, set)
	}
}

// matchingKeys returns the sorted keys that match one element of a path.
func matchingKeys(m map[string]any, element string) []string {
	var keys []string
	for key := range m {
		if matches(element, key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// hide masks the value at the end of a path. In a mapping it masks each value, so that
// the keys stay visible. A null isn't masked.
func (w *walk) hide(value any, at object.Path, set func(any)) {
	m, ok := value.(map[string]any)
	if !ok {
		if value != nil {
			w.hideValue(value, at, set)
		}
		return
	}
	for _, key := range sortedKeys(m) {
		w.hideValue(m[key], extend(at, key), func(n any) { m[key] = n })
	}
}

func (w *walk) hideValue(value any, at object.Path, set func(any)) {
	place := pathKey(at)
	if w.seen[place] {
		return
	}
	w.seen[place] = true
	hidden := maskedValue{path: at, value: value}
	if len(at) < 2 || at[len(at)-2] != "annotations" {
		w.found = append(w.found, hidden)
	}
	set(w.replace(hidden))
}

// matches reports whether a path element matches a key.
func matches(element, key string) bool {
	if prefix, ok := strings.CutSuffix(element, "*"); ok {
		return strings.HasPrefix(key, prefix)
	}
	return element == key
}
