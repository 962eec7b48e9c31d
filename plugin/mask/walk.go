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
	rules []Rule
	// replace is nil for a walk that changes nothing, and only sets hasHidden.
	replace   func(maskedValue) any
	hasHidden bool
	seen      map[string]bool // places that are done, because several rules may select the same place
	found     []maskedValue   // values that were hidden outside of annotations
	// names has the positions of the items in lists, see findNamed. A list is identified by its first item.
	names map[*any]map[string][]int
}

// object applies the rules to one object. It then processes the objects inside it: the
// items of a list, and Secrets embedded in fields.
func (w *walk) object(body map[string]any, name kindName, at object.Path, extra []Rule) {
	for _, rule := range append(findOwnRules(body), extra...) {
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
	if !hasEmbeddedSecret(value) { // the usual case needs no paths and no sorted keys
		return
	}
	visit := func(step string, inner any) {
		here := extend(at, step)
		body, ok := inner.(map[string]any)
		if ok && isEmbeddedSecret(body) {
			w.hideEmbeddedSecret(body, here)
		}
		w.hideEmbedded(inner, here)
	}
	switch v := value.(type) {
	case map[string]any:
		for _, key := range sortedKeys(v) {
			visit(key, v[key])
		}
	case []any:
		for i, item := range v {
			visit(strconv.Itoa(i), item)
		}
	}
}

// hasEmbeddedSecret reports whether a Secret is anywhere below a value.
func hasEmbeddedSecret(value any) bool {
	isOrHas := func(inner any) bool {
		body, _ := inner.(map[string]any)
		return isEmbeddedSecret(body) || hasEmbeddedSecret(inner)
	}
	switch v := value.(type) {
	case map[string]any:
		for _, inner := range v {
			if isOrHas(inner) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(v, isOrHas)
	}
	return false
}

func isEmbeddedSecret(body map[string]any) bool {
	kind, _ := body["kind"].(string)
	return strings.EqualFold(kind, "Secret") && (body["data"] != nil || body["stringData"] != nil)
}

func (w *walk) hideEmbeddedSecret(body map[string]any, at object.Path) {
	gvk := object.GVKOf(body)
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
		positions, rest := w.selectItems(v, path)
		for _, i := range positions {
			w.descend(v[i], rest, extend(at, strconv.Itoa(i)), func(n any) { v[i] = n })
		}
	case nil:
	default:
		w.hideValue(value, at, set)
	}
}

// matchingKeys returns the sorted keys that match one element of a path.
func matchingKeys(m map[string]any, element string) []string {
	prefix, isPattern := strings.CutSuffix(element, "*")
	_, exists := m[element]
	if !isPattern && exists {
		return []string{element}
	} else if !isPattern {
		return nil
	}
	var keys []string
	for key := range m {
		if strings.HasPrefix(key, prefix) {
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
	if len(at) > 0 && at[len(at)-1] == "name" {
		w.names = nil
	}
	w.hasHidden = true
	if w.replace != nil {
		set(w.replace(hidden))
	}
}
