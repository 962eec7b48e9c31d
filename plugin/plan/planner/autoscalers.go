package planner

import (
	"context"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

var hpaKind = schema.GroupKind{Group: "autoscaling", Kind: "HorizontalPodAutoscaler"}

// findScaled lists the targets of the autoscalers in the input.
func findScaled(inputs []Input) map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if o.Ref().GroupKind() == hpaKind {
				out[scaleTarget(o.Body)] = true
			}
		}
	}
	return out
}

// scaleTarget returns the workload of an autoscaler.
func scaleTarget(autoscaler map[string]any) object.Ref {
	to := fields.MapAt(autoscaler, "spec", "scaleTargetRef")
	return object.Ref{
		Group: object.GVKOf(to).Group, Kind: fields.TextAt(to, "kind"),
		Namespace: fields.TextAt(autoscaler, "metadata", "namespace"), Name: fields.TextAt(to, "name"),
	}
}

// liveAutoscalers has the workloads that the autoscalers of one namespace scale.
type liveAutoscalers struct {
	once   sync.Once
	scaled map[object.Ref]bool
	err    error
}

// findAutoscaler reports whether the cluster has an autoscaler for the object. It lists each namespace
// once for a plan. If the list fails, the plan reports that.
func findAutoscaler(ctx context.Context, t *target) (exists, isKnown bool, err error) {
	stored, _ := t.run.autoscalers.LoadOrStore(t.Ref.Namespace, &liveAutoscalers{})
	found, _ := stored.(*liveAutoscalers)
	found.once.Do(func() { found.scaled, found.err = listScaled(ctx, t.planner.Cluster, t.Ref.Namespace) })
	switch cluster.JudgeRead(found.err) {
	case cluster.ReadFailed:
		return false, false, fmt.Errorf("find its autoscaler: %w", found.err)
	case cluster.ReadDenied:
		t.unchecked = "not checked: which workloads in namespace " + t.Ref.Namespace + " have an autoscaler, because you may not list them"
		return false, false, nil
	}
	return found.scaled[t.Ref], true, nil
}

func listScaled(ctx context.Context, c Reader, namespace string) (map[object.Ref]bool, error) {
	m, err := c.Mapping(ctx, hpaKind, "v2")
	if err != nil {
		return nil, err
	}
	list, err := c.List(ctx, m, cluster.ListOptions{Namespace: namespace})
	scaled := map[object.Ref]bool{}
	for _, u := range list {
		scaled[scaleTarget(u.Object)] = true
	}
	return scaled, err
}
