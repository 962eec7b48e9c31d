package wait

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// If a new Pod template reuses an old ReplicaSet, as in a rollback, Kubernetes keeps the ProgressDeadlineExceeded of the
// earlier release until it sees progress. That condition says nothing about the new template.

// findOldDeadline returns the exceeded deadline that a Deployment had when the run changed its Pod template, or nil.
func findOldDeadline(s Subject) map[string]any {
	if !s.IsWritten || s.Live == nil || s.Planned.Ref.GroupKind() != kinds.Deployment {
		return nil
	}
	before := object.Field(s.Planned.Live, "spec", "template")
	after := object.Field(s.Live.Object, "spec", "template")
	if object.Equal(before, after) {
		return nil
	}
	// The answer to the write still has the earlier status. That of the plan may be older.
	conditions := fields.MapsAt(fields.MapAt(s.Live.Object, "status"), "conditions")
	i := slices.IndexFunc(conditions, func(c map[string]any) bool { return c["reason"] == "ProgressDeadlineExceeded" })
	if i < 0 {
		return nil
	}
	return conditions[i]
}

// withoutCondition returns a copy of an object without a condition. One with other times or another message stays.
func withoutCondition(u *unstructured.Unstructured, condition map[string]any) *unstructured.Unstructured {
	status := maps.Clone(fields.MapAt(u.Object, "status"))
	conditions, hasConditions := status["conditions"].([]any)
	if !hasConditions {
		return u
	}
	status["conditions"] = slice.Reject(conditions, func(c any) bool { return object.Equal(c, condition) })
	body := maps.Clone(u.Object)
	body["status"] = status
	return &unstructured.Unstructured{Object: body}
}
