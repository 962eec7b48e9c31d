package fields

import (
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/openapi"
)

// Name returns the path element of a field.
func Name(name string) fieldpath.PathElement { return fieldpath.PathElement{FieldName: &name} }

// Path returns the path that consists of these field names.
func Path(keys []string) fieldpath.Path {
	out := make(fieldpath.Path, len(keys))
	for i, key := range keys {
		out[i] = Name(key)
	}
	return out
}

// Related reports whether the paths are equal or one is a parent of the other.
func Related(a, b fieldpath.Path) bool {
	n := min(len(a), len(b))
	return a[:n].Equals(b[:n])
}

// Within reports whether a path is in the list or below one of its paths.
func Within(p fieldpath.Path, rules []fieldpath.Path) bool {
	for _, r := range rules {
		if len(p) >= len(r) && p[:len(r)].Equals(r) {
			return true
		}
	}
	return false
}

// SchemaAt returns the schema of the value at a path; nil if it is unknown.
func SchemaAt(s *openapi.Schema, p fieldpath.Path) *openapi.Schema {
	for _, e := range p {
		if e.FieldName != nil {
			s = s.Field(*e.FieldName)
		} else {
			s = s.Item()
		}
	}
	return s
}
