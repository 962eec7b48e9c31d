package planner

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// buildRequest sets the body to send. It removes server-owned fields, normalises equivalent
// spellings, and drops nulls that the schema doesn't allow. It returns the body to compare, which
// includes the status, and the status for the subresource.
func buildRequest(s *subject) (desired, status map[string]any) {
	var isNullable func(fieldpath.Path) bool
	if !kinds.IsBuiltIn(s.Ref.Group) {
		isNullable = func(p fieldpath.Path) bool { return allowsNull(s.schemaAtWrite(), p) }
	}
	desired = object.DropNulls(compare.Normalize(s.Desired.Body), isNullable)
	if _, has := desired["status"]; has {
		why := compare.WhyStatusIsIgnored(s.Desired.Body)
		if why != "" {
			desired = compare.WithoutStatus(desired)
			s.AddFinding(plan.Detail(plan.TypeComparison, "the status in the file is ignored: %s", why))
		}
	}
	s.Request.Send = fields.Copy(desired)
	own, ok := desired["status"].(map[string]any)
	if ok && s.Mapping.HasStatus() {
		status = own
		delete(s.Request.Send, "status")
	}
	if s.label != "" {
		s.Request.Send = fields.SetLabel(s.Request.Send, state.PartOfLabel, s.label)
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
