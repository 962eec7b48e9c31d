package planner

import (
	"context"
	"maps"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// acceptArgoDefaults leaves out the defaults that Argo CD has removed from the spec of an Application.
func acceptArgoDefaults(_ context.Context, s *subject) (d objectDecision, _ error) {
	if s.Ref.GroupKind() != kinds.ArgoApplication {
		return nil, nil
	}
	c := s.comparison
	shorten := func(body map[string]any) map[string]any {
		if body["spec"] == nil {
			return body
		}
		body = maps.Clone(body)
		body["spec"] = kinds.WithoutArgoDefaults(body["spec"], c.live["spec"])
		return body
	}
	d = objectDecision{rewrite(shorten), rewriteApplied(shorten)}
	// Argo CD owns a list after it has removed a default from one item.
	sources := object.Field(shorten(c.applied), "spec", "sources")
	if sources != nil && object.Equal(sources, object.Field(c.live, "spec", "sources")) {
		d = append(d, accept(fieldpath.MakePathOrDie("spec", "sources")))
	}
	return d, nil
}
