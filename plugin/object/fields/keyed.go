package fields

import (
	"encoding/json"
	"fmt"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
	smdvalue "sigs.k8s.io/structured-merge-diff/v7/value"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// KeyedItem identifies an element of a list of maps by the values of its keys.
type KeyedItem struct {
	ID     string
	Fields smdvalue.FieldList
}

// KeyIndex finds the elements of a list of maps by their keys. It keeps the order of the list.
type KeyIndex struct {
	Items []KeyedItem
	at    map[string]any
}

// Get returns the element with these keys.
func (k KeyIndex) Get(id string) Value {
	v, ok := k.at[id]
	return Value{V: v, OK: ok}
}

// Find returns the element of a set that equals v.
func (k KeyIndex) Find(v any) Value { return k.Get(elementID(v)) }

// Ids returns the keys in the order of the list.
func (k KeyIndex) Ids() []string {
	out := make([]string, len(k.Items))
	for i, item := range k.Items {
		out[i] = item.ID
	}
	return out
}

func elementID(v any) string { return fmt.Sprintf("%T %v", plain(v), plain(v)) }

// SortedOtherwise reports whether the common elements of two lists have a different order.
func SortedOtherwise(a, b []string) bool {
	at := make(map[string]int, len(b))
	for i, id := range b {
		at[id] = i
	}
	last := -1
	for _, id := range a {
		i, ok := at[id]
		if !ok {
			continue
		}
		if i < last {
			return true
		}
		last = i
	}
	return false
}

// IndexByKey returns an index of the list. It returns false if an element isn't a map, lacks a key
// without a default, or has the same keys as another one.
func IndexByKey(s *openapi.Schema, list []any) (KeyIndex, bool) {
	out := KeyIndex{at: make(map[string]any, len(list))}
	for _, v := range list {
		item, ok := KeyOf(s, v)
		if !ok {
			return KeyIndex{}, false
		}
		if _, twice := out.at[item.ID]; twice {
			return KeyIndex{}, false
		}
		out.Items = append(out.Items, item)
		out.at[item.ID] = v
	}
	return out, true
}

// IndexByValue finds the elements of a set, which are their own keys. A duplicate
// counts once.
func IndexByValue(list []any) KeyIndex {
	out := KeyIndex{at: make(map[string]any, len(list))}
	for _, v := range list {
		id := elementID(v)
		if _, twice := out.at[id]; !twice {
			out.Items = append(out.Items, KeyedItem{ID: id})
			out.at[id] = v
		}
	}
	return out
}

// KeyOf returns the keys of a list element. It returns false if the schema defines no keys or the
// element has none.
func KeyOf(s *openapi.Schema, v any) (KeyedItem, bool) {
	m, ok := v.(map[string]any)
	if !ok {
		return KeyedItem{}, false
	}
	var fields smdvalue.FieldList
	for _, name := range s.ListMapKeys() {
		kv, ok := m[name]
		if !ok {
			kv = s.KeyDefault(name)
			if kv == nil {
				continue // without a default, a missing key is part of the identity
			}
		}
		fields = append(fields, smdvalue.Field{Name: name, Value: smdvalue.NewValueInterface(plain(kv))})
	}
	if len(fields) == 0 {
		return KeyedItem{}, false
	}
	fields.Sort()
	return KeyedItem{ID: fieldpath.PathElement{Key: &fields}.String(), Fields: fields}, true
}

// MergeKeys returns the keys of all indexes without duplicates, in order of first appearance.
func MergeKeys(indexes ...KeyIndex) []KeyedItem {
	seen := map[string]bool{}
	var out []KeyedItem
	for _, ix := range indexes {
		for _, item := range ix.Items {
			if !seen[item.ID] {
				seen[item.ID] = true
				out = append(out, item)
			}
		}
	}
	return out
}

// Distinct returns the elements of all lists without duplicates, in order of first appearance.
func Distinct(lists ...[]any) []any {
	seen := map[string]bool{}
	var out []any
	for _, list := range lists {
		for _, v := range list {
			id := elementID(v)
			if !seen[id] {
				seen[id] = true
				out = append(out, v)
			}
		}
	}
	return out
}

// PathValue converts a value to the type in paths.
func PathValue(v any) *smdvalue.Value {
	out := smdvalue.NewValueInterface(plain(v))
	return &out
}

// plain converts a json.Number to a type that paths support.
func plain(v any) any {
	n, ok := v.(json.Number)
	if !ok {
		return v
	}
	if i, err := n.Int64(); err == nil {
		return i
	}
	f, err := n.Float64()
	if err != nil {
		return n.String()
	}
	return f
}
