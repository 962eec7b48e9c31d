package effects

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findDeadPods names the broken Pods that a run deletes during its wait, since their StatefulSet doesn't replace them.
// Helm and the packages controller delete none.
func findDeadPods(ctx context.Context, cv *clusterView) (out []finding) {
	if cv.comparesFiles || cv.plan.IsOfHelm || cv.plan.Actor == plan.Controller {
		return nil
	}
	for _, c := range cv.ListChanges() {
		if !c.Is(kinds.StatefulSet) || !c.IsEdit() || !c.RestartsPods() {
			continue
		}
		if view.ReadInt(c.Live, 0, "status", "readyReplicas") >= view.ReadInt(c.Live, 0, "status", "replicas") {
			continue
		}
		pods, _ := cv.ListPods(ctx, c.Ref.Namespace, view.Active) // runCheck reports a failed read
		var names []string
		for _, p := range pods {
			isDead := readiness.Pod{Unstructured: p.Unstructured}.IsDead()
			if p.Owner == c.Ref && isDead && readiness.RollsOutTo(&unstructured.Unstructured{Object: c.After}, p.Ref.Name) {
				names = append(names, p.Ref.Name)
			}
		}
		if len(names) > 0 {
			out = append(out, inform(c.Ref, "doesn't replace broken Pods, so the run deletes them while it waits: %s", wording.List(names, maxNames)))
		}
	}
	return out
}
