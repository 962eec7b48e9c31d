package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// mark is a label or an annotation that another tool uses to find its objects.
type mark struct{ field, key string }

// marks lists the marks that adoption removes. Otherwise the other tool might delete the object
// later. Unlike a history annotation, a mark in the files is an ordinary field.
func marks() []mark {
	return []mark{
		{"labels", rules.KappApp},
		{"labels", rules.KappAssociation},
		{"annotations", helmReleaseName},
		{"annotations", helmReleaseNamespace},
	}
}

// marksIn returns the marks that any of the bodies sets. They count as the user's fields.
func marksIn(bodies ...map[string]any) []mark {
	return slices.DeleteFunc(marks(), func(m mark) bool {
		return !slices.ContainsFunc(bodies, func(body map[string]any) bool {
			return fields.MapAt(body, "metadata", m.field)[m.key] != nil
		})
	})
}

// withoutMarks returns the body without the marks of other tools, except the marks listed in but.
func withoutMarks(body map[string]any, but []mark) map[string]any {
	for _, m := range marks() {
		if !slices.Contains(but, m) {
			body = withoutMetadata(body, m.field, m.key)
		}
	}
	return body
}

// isHistory reports whether a path is a history annotation or a mark of another tool.
func isHistory(p fieldpath.Path) bool {
	if len(p) != 3 || p[0].FieldName == nil || p[1].FieldName == nil || p[2].FieldName == nil || *p[0].FieldName != "metadata" {
		return false
	}
	at := mark{*p[1].FieldName, *p[2].FieldName}
	return at.field == "annotations" && slices.Contains(historyAnnotations(), at.key) || slices.Contains(marks(), at)
}

// keepKappLabels copies kapp's labels from the live selectors and templates to the desired object,
// unless Policy.DropKappLabels is set.
func (p Planner) keepKappLabels(s *cluster.Schema, ready *prepared, live map[string]any) {
	if p.Policy.DropKappLabels {
		return
	}
	ready.desired, ready.send = rules.WithInjected(p.Policy.Rules, s, ready.desired, live), rules.WithInjected(p.Policy.Rules, s, ready.send, live)
}
