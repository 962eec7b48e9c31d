package planner

import (
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// buildRequest sets the body to send. It removes server-owned fields, normalises equivalent
// spellings, and drops nulls that the schema doesn't allow. It returns the body to compare, which
// includes the status, and the status for the subresource.
func buildRequest(t *target) (desired, status map[string]any) {
	var isNullable func(fieldpath.Path) bool
	if !kinds.IsBuiltIn(t.Ref.Group) {
		isNullable = func(p fieldpath.Path) bool { return allowsNull(t.schemaAtWrite(), p) }
	}
	desired = object.DropNulls(compare.Normalize(t.Desired.Body), isNullable)
	if _, has := desired["status"]; has {
		why := compare.WhyStatusIsIgnored(t.Desired.Body)
		if why != "" {
			desired = compare.WithoutStatus(desired)
			t.note("the status in the file is ignored: " + why)
		}
	}
	t.Send = fields.Copy(desired)
	own, ok := desired["status"].(map[string]any)
	if ok && t.Mapping.HasStatus() {
		status = own
		delete(t.Send, "status")
	}
	if t.label != "" {
		t.Send = fields.SetLabel(t.Send, state.PartOfLabel, t.label)
	}
	return desired, status
}

// allowsNull reports whether null is a value at a path of a custom resource.
func allowsNull(s *openapi.Schema, p fieldpath.Path) bool {
	if len(p) > 1 && p[0].FieldName != nil && *p[0].FieldName == "metadata" {
		return false
	}
	at := fields.SchemaAt(s, p)
	return !at.IsKnown() || at.IsNullable()
}
