package planner

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// findScaled lists the targets of the autoscalers in the input.
func findScaled(inputs []Input) map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if target, scales := links.FindScaled(o.Ref(), o.Body); scales {
				out[target] = true
			}
		}
	}
	return out
}

// listScalersToZero returns the autoscalers that also work at zero replicas. A HorizontalPodAutoscaler pauses there.
func listScalersToZero() []schema.GroupKind {
	return slices.DeleteFunc(links.ListScalers(), func(kind schema.GroupKind) bool {
		return kinds.IsBuiltIn(kind.Group)
	})
}

// findAutoscaler reports whether the cluster has an autoscaler of these kinds for the object. It lists each kind and namespace
// once for a plan. If a list fails, the plan reports that.
func findAutoscaler(ctx context.Context, s *subject, scalers []schema.GroupKind) (exists, isKnown bool, err error) {
	for _, kind := range scalers {
		scope := links.Scope{Kind: kind, Namespace: s.Ref.Namespace}
		scaled, err := s.run.scaled.Get(scope, func() (map[object.Ref]bool, error) { return listScaled(ctx, s, scope) })
		switch cluster.JudgeRead(err) {
		case cluster.ReadFailed:
			return false, false, fmt.Errorf("find its autoscaler: %w", err)
		case cluster.ReadDenied:
			s.unchecked = "not checked: which workloads in namespace " + s.Ref.Namespace + " have an autoscaler, because " + s.planner.Actor.DescribeDenial("list them")
			return false, false, nil
		}
		if scaled[s.Ref] {
			return true, true, nil
		}
	}
	return false, true, nil
}

func listScaled(ctx context.Context, s *subject, scope links.Scope) (map[object.Ref]bool, error) {
	list, err := s.run.pods.ListKind(ctx, scope.Kind, scope.Namespace)
	scaled := map[object.Ref]bool{}
	for _, u := range list {
		if target, scales := links.FindScaled(object.RefOf(u.Object), u.Object); scales {
			scaled[target] = true
		}
	}
	return scaled, err
}
