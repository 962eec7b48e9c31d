package plan

import (
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
)

// ownedBy returns the fields that a server-side apply of the body would own. A patch that replaces
// an apply must write them to managedFields itself.
func ownedBy(s *cluster.Schema, body map[string]any) *fieldpath.Set {
	set := fieldpath.NewSet()
	w := owning{set: set}
	for _, k := range fields.SortedKeys(body) {
		if k != "apiVersion" && k != "kind" && k != "metadata" {
			w.field(s, body, k, nil)
		}
	}
	meta := fields.MapAt(body, "metadata")
	for _, k := range fields.SortedKeys(meta) {
		if !serverOwnedMetadata(k) {
			w.field(s.Field("metadata"), meta, k, fieldpath.MakePathOrDie("metadata"))
		}
	}
	return set
}

// serverOwnedMetadata reports whether no manager ever owns a field of metadata.
func serverOwnedMetadata(name string) bool {
	switch name {
	case "name", "namespace", "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields", "selfLink":
		return true
	default:
		return false
	}
}

// owning collects the paths of a body.
type owning struct{ set *fieldpath.Set }

// field adds a field of a map. A key that the schema doesn't declare is owned in addition to its
// contents.
func (w owning) field(s *cluster.Schema, in map[string]any, k string, at fieldpath.Path) {
	at = append(at[:len(at):len(at)], fields.Name(k))
	below := s.Field(k)
	w.value(below, in[k], at)
	if m, isMap := in[k].(map[string]any); isMap && len(m) == 0 || !below.Known() || s.AnyKeys() {
		w.set.Insert(at)
	}
}

func (w owning) value(s *cluster.Schema, v any, at fieldpath.Path) {
	switch t := v.(type) {
	case map[string]any:
		if s.MapAtomic() {
			break
		}
		for _, k := range fields.SortedKeys(t) {
			w.field(s, t, k, at)
		}
		return
	case []any:
		if s.ListType() == cluster.ListAtomic {
			break
		}
		for _, item := range t {
			w.element(s, item, at)
		}
		return
	}
	w.set.Insert(at)
}

func (w owning) element(s *cluster.Schema, item any, at fieldpath.Path) {
	e := fieldpath.PathElement{Value: fields.PathValue(item)}
	if s.ListType() == cluster.ListMap {
		key, ok := fields.KeyOf(s, item)
		if !ok {
			return // the server refuses such an element
		}
		e = fieldpath.PathElement{Key: &key.Fields}
	}
	at = append(at[:len(at):len(at)], e)
	w.value(s.Item(), item, at)
	w.set.Insert(at)
}
