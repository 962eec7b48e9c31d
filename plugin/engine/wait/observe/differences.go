package observe

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
)

// DifferenceFinder compares a failed workload with the time when it was ready. It runs outside the loop. Its results
// are those of wait.Report, and may be empty.
type DifferenceFinder func(
	context.Context, cause.Finder, *plan.Object, *unstructured.Unstructured, cause.Cause,
) (_ *facts.Differences, restart []string)

// explain leaves out the differences of a deletion, and of an object that isn't in the plan.
func (o *Observer) explain(r wait.Explain, c cause.Cause) wait.Explained {
	explained := wait.Explained{ID: r.ID, Cause: c}
	isPlanned := int(r.ID) < len(o.Plan.Objects)
	if o.FindDifferences != nil && isPlanned && c.IsAboutWorkload() && r.Live.GetDeletionTimestamp() == nil {
		causes := o.newFinder(pods.NewReader(o.Client))
		explained.Differences, explained.Restart = o.FindDifferences(o.ctx, causes, o.Plan.Objects[r.ID], r.Live, c)
	}
	return explained
}
