package fields

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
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

// AreRelated reports whether the paths are equal or one is a parent of the other.
func AreRelated(a, b fieldpath.Path) bool {
	n := min(len(a), len(b))
	return a[:n].Equals(b[:n])
}

// Paths is a set of paths that is fast to search.
type Paths struct {
	few  []fieldpath.Path
	many *Tree[bool]
}

// NewPaths returns the set of these paths.
func NewPaths(paths []fieldpath.Path) Paths {
	if len(paths) <= maxScannedItems {
		return Paths{few: paths}
	}
	tree := &Tree[bool]{}
	for _, p := range paths {
		tree.Add(p, true)
	}
	return Paths{many: tree}
}

// Covers reports whether the set has a path or one of its parents.
func (s Paths) Covers(p fieldpath.Path) bool {
	for _, q := range s.few {
		if len(p) >= len(q) && p[:len(q)].Equals(q) {
			return true
		}
	}
	return s.many.AnyAbove(p, func(bool) bool { return true })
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
