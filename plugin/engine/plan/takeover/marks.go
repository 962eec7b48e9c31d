package takeover

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Mark is a label or an annotation that another tool uses to find its objects.
type Mark struct{ field, key string }

// marks lists the marks that adoption removes. Otherwise the other tool might delete the object
// later. Unlike a history annotation, a mark in the files is an ordinary field.
func marks() []Mark {
	return []Mark{
		{"labels", rules.KappApp},
		{"labels", rules.KappAssociation},
		{"annotations", helm.ReleaseNameAnnotation},
		{"annotations", helm.ReleaseNamespaceAnnotation},
	}
}

// MarksIn returns the marks that any of the bodies sets. They count as the user's fields.
func MarksIn(bodies ...map[string]any) []Mark {
	return slices.DeleteFunc(marks(), func(m Mark) bool {
		hasMark := func(body map[string]any) bool {
			return fields.MapAt(body, "metadata", m.field)[m.key] != nil
		}
		return !slices.ContainsFunc(bodies, hasMark)
	})
}

// WithoutMarksExcept returns the body without the marks of other tools, except the marks listed in but.
func WithoutMarksExcept(body map[string]any, but []Mark) map[string]any {
	for _, m := range marks() {
		if !slices.Contains(but, m) {
			body = compare.WithoutMetadata(body, m.field, m.key)
		}
	}
	return body
}

// IsHistory reports whether a path is a history annotation or a mark of another tool.
func IsHistory(p fieldpath.Path) bool {
	hasThreeNames := len(p) == 3 && p[0].FieldName != nil && p[1].FieldName != nil && p[2].FieldName != nil
	if !hasThreeNames || *p[0].FieldName != "metadata" {
		return false
	}
	at := Mark{*p[1].FieldName, *p[2].FieldName}
	return (at.field == "annotations" && slices.Contains(compare.HistoryAnnotations(), at.key)) ||
		slices.Contains(marks(), at)
}

// IsEarlierTool reports whether a manager is a tool that wrote the same files earlier with Update
// requests. Its fields are taken over without a conflict.
func IsEarlierTool(a compare.Author) bool {
	if a.Operation != string(metav1.ManagedFieldsOperationUpdate) || a.Subresource != "" {
		return false
	}
	switch a.Manager {
	case "kubectl-client-side-apply", "kubectl-create", "kapp", "helm", "tazuna":
		return true
	default:
		return false
	}
}
