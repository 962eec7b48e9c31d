package fields

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
	smdvalue "sigs.k8s.io/structured-merge-diff/v7/value"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Lookup returns the value at a path.
func Lookup(body map[string]any, p fieldpath.Path) Value {
	at := Map(body)
	for _, e := range p {
		at = Step(at, e)
		if !at.OK {
			return Value{}
		}
	}
	return at
}

// Step returns the child that a path element refers to.
func Step(at Value, e fieldpath.PathElement) Value {
	switch t := at.V.(type) {
	case map[string]any:
		if e.FieldName != nil {
			return Get(t, *e.FieldName)
		}
	case []any:
		return element(t, e)
	}
	return Value{}
}

func element(list []any, e fieldpath.PathElement) Value {
	i := IndexOf(list, e)
	if i >= 0 {
		return Some(list[i])
	}
	return Value{}
}

// IndexOf returns the index of the list element that a path element refers to, or -1. An element
// may lack a key with a default, which the server adds. Such an element is only returned if no
// other has all keys.
func IndexOf(list []any, e fieldpath.PathElement) int {
	if e.Index != nil && *e.Index >= 0 && *e.Index < len(list) {
		return *e.Index
	}
	if e.Key == nil && e.Value == nil {
		return -1
	}
	lacking := -1
	for i, v := range list {
		found, exact := isElement(v, e)
		if exact {
			return i
		}
		if found && lacking < 0 {
			lacking = i
		}
	}
	return lacking
}

// isElement reports whether a path element may refer to an element of a list, and whether it
// does so without assuming a default.
func isElement(v any, e fieldpath.PathElement) (found, exact bool) {
	switch {
	case e.Value != nil:
		found = object.Equal(v, (*e.Value).Unstructured())
	case e.Key != nil:
		m, ok := v.(map[string]any)
		if !ok {
			return false, false
		}
		return matches(m, *e.Key)
	}
	return found, found
}

func matches(m map[string]any, key smdvalue.FieldList) (found, exact bool) {
	exact = true
	for _, f := range key {
		have, ok := m[f.Name]
		want := f.Value.Unstructured()
		if (ok && !object.Equal(have, want)) || (!ok && !mayDefault(f.Name, want)) {
			return false, false
		}
		exact = exact && ok
	}
	return true, exact
}

// mayDefault reports whether the key of an element may be missing because this value is its
// default. In Kubernetes' own types, only the protocol of ports is such a key. Custom resources
// have copied it.
func mayDefault(key string, want any) bool {
	return key != "protocol" || want == "TCP"
}
