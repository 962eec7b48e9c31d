package takeover

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// findOwnedFields returns the fields that a server-side apply of the body would own. A patch that replaces
// an apply must write them to managedFields itself.
func findOwnedFields(s *openapi.Schema, body map[string]any) *fieldpath.Set {
	set := fieldpath.NewSet()
	w := fieldCollector{set: set}
	for _, k := range fields.SortedKeys(body) {
		if k != "apiVersion" && k != "kind" && k != "metadata" {
			w.field(s, body, k, nil)
		}
	}
	meta := fields.MapAt(body, "metadata")
	for _, k := range fields.SortedKeys(meta) {
		if !isServerOwnedMetadata(k) {
			w.field(s.Field("metadata"), meta, k, fieldpath.MakePathOrDie("metadata"))
		}
	}
	return set
}

// isServerOwnedMetadata reports whether no manager ever owns a field of metadata.
func isServerOwnedMetadata(name string) bool {
	switch name {
	case "name", "namespace", "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields", "selfLink":
		return true
	default:
		return false
	}
}

// fieldCollector collects the paths of a body.
type fieldCollector struct{ set *fieldpath.Set }

// field adds a field of a map. A key that the schema doesn't declare is owned in addition to its
// contents.
func (w fieldCollector) field(s *openapi.Schema, in map[string]any, k string, at fieldpath.Path) {
	at = append(at[:len(at):len(at)], fields.Name(k))
	below := s.Field(k)
	w.value(below, in[k], at)
	m, isMap := in[k].(map[string]any)
	if (isMap && len(m) == 0) || !below.IsKnown() || s.HasAnyKeys() {
		w.set.Insert(at)
	}
}

func (w fieldCollector) value(s *openapi.Schema, v any, at fieldpath.Path) {
	switch t := v.(type) {
	case map[string]any:
		if s.IsAtomicMap() {
			break
		}
		for _, k := range fields.SortedKeys(t) {
			w.field(s, t, k, at)
		}
		return
	case []any:
		if s.ListType() == openapi.ListAtomic {
			break
		}
		for _, item := range t {
			w.element(s, item, at)
		}
		return
	}
	w.set.Insert(at)
}

func (w fieldCollector) element(s *openapi.Schema, item any, at fieldpath.Path) {
	e := fieldpath.PathElement{Value: fields.PathValue(item)}
	if s.ListType() == openapi.ListMap {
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

// WithServedOwners returns a copy of a live object in which the entries of unserved versions have
// the version to. Entries that then have the same manager are joined.
func WithServedOwners(live map[string]any, unserved []string, to string) (map[string]any, error) {
	moved := map[string]bool{}
	for _, v := range unserved {
		moved[v] = true
	}
	at := map[string]int{}
	var entries []metav1.ManagedFieldsEntry
	for _, e := range (&unstructured.Unstructured{Object: live}).GetManagedFields() {
		if moved[e.APIVersion] {
			e.APIVersion = to
		}
		who := fmt.Sprintf("%q %s %s %q", e.Manager, e.Operation, e.APIVersion, e.Subresource)
		i, twice := at[who]
		if !twice {
			at[who] = len(entries)
			entries = append(entries, e)
			continue
		}
		joined, err := joinEntries(entries[i], e)
		if err != nil {
			return nil, err
		}
		entries[i] = joined
	}
	out := fields.Copy(live)
	meta, _ := out["metadata"].(map[string]any)
	out["metadata"] = fields.Copy(meta)
	(&unstructured.Unstructured{Object: out}).SetManagedFields(entries)
	return out, nil
}

// joinEntries returns an entry with the fields of both and the later time.
func joinEntries(a, b metav1.ManagedFieldsEntry) (metav1.ManagedFieldsEntry, error) {
	list, err := compare.ParseOwners([]metav1.ManagedFieldsEntry{a, b})
	if err != nil {
		return a, err
	}
	raw, err := list[0].Fields.Union(list[1].Fields).ToJSON()
	if err != nil {
		return a, fmt.Errorf("join the fields of manager %q: %w", a.Manager, err)
	}
	if a.Time.Before(b.Time) {
		a.Time = b.Time
	}
	a.FieldsV1 = metav1.NewFieldsV1(string(raw))
	return a, nil
}
