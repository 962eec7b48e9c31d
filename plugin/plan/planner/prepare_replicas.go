package planner

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// leaveReplicas leaves spec.replicas to an autoscaler. It also leaves a count that the strategy
// only sets at creation.
func leaveReplicas(_ context.Context, t *target) error {
	c := t.comparison
	autoscaled := fields.Lookup(c.desired, replicasPath()).OK && (t.scaled || isOwnedByAutoscaler(c.ownership))
	if autoscaled {
		t.note("spec.replicas is left to the autoscaler")
	}
	if autoscaled || t.Strategy.ReplicasOnCreation != nil {
		c.left = append(c.left, replicasPath())
	}
	return nil
}

// isOwnedByAutoscaler reports whether kube-controller-manager owns spec.replicas through the scale
// subresource.
func isOwnedByAutoscaler(own compare.Ownership) bool {
	return slices.ContainsFunc(own.Entries, func(e compare.Owner) bool {
		return e.Author.Subresource == "scale" && e.Author.Manager == "kube-controller-manager" && compare.Holds(e.Fields, replicasPath())
	})
}

var hpaKind = schema.GroupKind{Group: "autoscaling", Kind: "HorizontalPodAutoscaler"}

// findScaled lists the targets of the autoscalers in the input.
func findScaled(inputs []Input) map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if o.Ref().GroupKind() != hpaKind {
				continue
			}
			target, _, _ := unstructured.NestedStringMap(o.Body, "spec", "scaleTargetRef")
			gv, err := schema.ParseGroupVersion(target["apiVersion"])
			if err == nil {
				out[object.Ref{Group: gv.Group, Kind: target["kind"], Namespace: o.Namespace(), Name: target["name"]}] = true
			}
		}
	}
	return out
}

func replicasPath() fieldpath.Path { return fieldpath.MakePathOrDie("spec", "replicas") }
