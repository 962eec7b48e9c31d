package plan

import (
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// prepared is a built object in the forms that are compared and sent.
type prepared struct {
	// desired is the compared body. It includes the status unless dropStatus removed it.
	desired map[string]any
	// send is the body of the apply. status is written to the subresource afterwards.
	send, status map[string]any
	notes        []string
}

// prepare removes server-owned fields and normalises equivalent spellings. It drops nulls that the
// schema doesn't allow.
func prepare(o object.Object, m cluster.Mapping, schema func() *cluster.Schema, label string) prepared {
	body := comparable(o.Body)
	if object.BuiltIn(o.GVK().Group) {
		body = object.DropNulls(body, nil)
	} else {
		body = object.DropNulls(body, nullableAt(schema))
	}
	out := prepared{desired: body}
	out.notes = dropStatus(o, body)
	out.send = fields.Copy(body)
	if status, ok := body["status"].(map[string]any); ok && m.HasStatus() {
		out.status = status
		delete(out.send, "status")
	}
	if label != "" {
		out.send = fields.SetLabel(out.send, state.PartOfLabel, label)
	}
	return out
}

// comparable normalises a body for comparison. It removes server-owned fields and history, folds
// stringData into data, and puts base64 values on one line.
func comparable(body map[string]any) map[string]any {
	return object.Normalise(object.FoldStringData(withoutHistory(object.StripServerFields(body))))
}

// historyAnnotations lists the annotations where other tools record their applies. They are never
// compared, shown or sent. The first apply removes them.
func historyAnnotations() []string {
	return []string{
		lastAppliedAnnotation,
		kappOriginal, "kapp.k14s.io/original-diff-md5", "kapp.k14s.io/original-diff",
		"kapp.k14s.io/original-diff-full", "kapp.k14s.io/identity",
	}
}

// Recordable returns the body without the history annotations of other tools. They are never
// compared and may contain secrets.
func Recordable(body map[string]any) map[string]any {
	return withoutMetadata(body, "annotations", historyAnnotations()...)
}

// withoutHistory returns the body without history annotations and the ApplySet label. A missing
// label doesn't count as a difference. The next write restores it.
func withoutHistory(body map[string]any) map[string]any {
	body = withoutMetadata(body, "annotations", historyAnnotations()...)
	return withoutMetadata(body, "labels", state.PartOfLabel)
}

// withoutMetadata returns the body without some keys of its labels or
// annotations, and without the map if nothing is left of it.
func withoutMetadata(body map[string]any, field string, keys ...string) map[string]any {
	meta, _ := body["metadata"].(map[string]any)
	have, _ := meta[field].(map[string]any)
	left := fields.Copy(have)
	for _, k := range keys {
		delete(left, k)
	}
	if len(left) == len(have) {
		return body
	}
	out, meta := fields.Copy(body), fields.Copy(meta)
	if meta[field] = left; len(left) == 0 {
		delete(meta, field)
	}
	out["metadata"] = meta
	return out
}

// nullableAt reports to DropNulls where null is a value. The schema is only needed for an object
// with a null.
func nullableAt(schema func() *cluster.Schema) func(fieldpath.Path) bool {
	return func(p fieldpath.Path) bool {
		if len(p) > 1 && p[0].FieldName != nil && *p[0].FieldName == "metadata" {
			return false
		}
		at := schema()
		for _, e := range p {
			switch {
			case e.FieldName != nil:
				at = at.Field(*e.FieldName)
			default:
				at = at.Item()
			}
		}
		return !at.Known() || at.Nullable()
	}
}

// dropStatus removes a status that isn't meant to be applied: the status of an exported object or a
// CRD, or a status with only empty values.
func dropStatus(o object.Object, body map[string]any) []string {
	status, ok := body["status"]
	if !ok {
		return nil
	}
	switch {
	case exported(o.Body):
		delete(body, "status")
		return []string{"the status in the file is ignored: it belongs to the object that the file was exported from"}
	case o.Ref().GroupKind() == object.CustomResourceDefinition:
		delete(body, "status")
		return []string{"the status in the file is ignored: the API server writes it for CustomResourceDefinitions"}
	case zeroish(status):
		delete(body, "status")
		return []string{"the status in the file is ignored: it has only empty values"}
	}
	return nil
}

// exported reports whether a file was made from a live object.
func exported(body map[string]any) bool {
	meta, _ := body["metadata"].(map[string]any)
	for _, k := range []string{"uid", "resourceVersion", "managedFields"} {
		if _, ok := meta[k]; ok {
			return true
		}
	}
	return false
}

// zeroish reports whether a value has only empty or zero leaves.
func zeroish(v any) bool {
	switch t := v.(type) {
	case nil:
		return true
	case string:
		return t == ""
	case bool:
		return !t
	case map[string]any:
		for _, sub := range t {
			if !zeroish(sub) {
				return false
			}
		}
		return true
	case []any:
		return len(t) == 0
	default:
		return object.Equal(v, int64(0))
	}
}

// withPreconditions returns the body with uid and resourceVersion as preconditions. With
// resourceVersion alone, the write would recreate a deleted object.
func withPreconditions(body map[string]any, uid, resourceVersion string) map[string]any {
	out := fields.Copy(body)
	meta, _ := out["metadata"].(map[string]any)
	meta = fields.Copy(meta)
	meta["uid"], meta["resourceVersion"] = uid, resourceVersion
	out["metadata"] = meta
	return out
}
