package builder

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// source is an object in a resource file, before kustomize has changed it.
type source struct {
	kind   schema.GroupKind
	name   string
	origin object.Origin
	text   object.Source
}

// recordSource records the object of a document, or the items of a List. file is the text of the
// whole file.
func (r *reading) recordSource(root *yamlio.Node, at object.Origin, file *yamlio.SourceText) {
	var s source
	forEachEntry(root, func(key, value *yamlio.Node) {
		switch key.Value {
		case "apiVersion":
			version, err := schema.ParseGroupVersion(value.Value)
			if err == nil {
				s.kind.Group = version.Group
			}
		case "kind":
			s.kind.Kind = value.Value
		case "metadata":
			forEachEntry(value, func(key, value *yamlio.Node) {
				if key.Value == "name" {
					s.name = value.Value
				}
			})
		case "items":
			forEachItem(value, func(item *yamlio.Node) { r.recordSource(item, at, file) })
		}
	})
	at.Line = root.Line
	s.origin = at
	s.text = file.Source(at.Line)
	if s.name != "" && s.kind.Kind != "" {
		r.sources = append(r.sources, s)
	}
}

// origin returns the source where an object of kustomize's output is written. It
// looks for sources of the same kind whose name is equal after removing prefixes and
// suffixes. If there isn't exactly one, as for objects from generators, it returns the
// kustomization file: a vague position is better than a wrong one.
func (r *reading) origin(o object.Object) source {
	names := map[string]bool{}
	r.collectOriginalNames(o.Name(), names)
	unknown := source{origin: object.Origin{File: r.file}}
	at := unknown
	found := 0
	for _, s := range r.sources {
		if s.kind == o.Ref().GroupKind() && names[s.name] {
			at = s
			found++
		}
	}
	if found != 1 {
		return unknown
	}
	return at
}

// collectOriginalNames collects the names that an object may have had before kustomize added prefixes
// and suffixes.
func (r *reading) collectOriginalNames(name string, names map[string]bool) {
	if name == "" || names[name] {
		return
	}
	names[name] = true
	for _, prefix := range r.prefixes {
		r.collectOriginalNames(strings.TrimPrefix(name, prefix), names)
	}
	for _, suffix := range r.suffixes {
		r.collectOriginalNames(strings.TrimSuffix(name, suffix), names)
	}
}
