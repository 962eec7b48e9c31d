package deletion

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// markFinalized finds the CRDs and the custom resources whose deletion needs a controller, because of objects that the
// run doesn't delete itself.
func markFinalized(_ context.Context, c *check) {
	deleted := findCascading(c.plan)
	mayDeleteOperator := c.deletesWorkload()
	for o, taken := range c.cascades {
		isFinalized := func(m member) bool {
			return !m.isOwned && deleted[m.GetUID()] == nil && (len(m.GetFinalizers()) > 0 || needsController(o))
		}
		for _, m := range taken.members {
			isAwaited := mayDeleteOperator && o.Op == plan.OpDelete && m.isOwned && deleted[m.GetUID()] == nil
			if isAwaited && (isCustom(o.Ref) || kinds.IsDefinition(o.Ref)) && slices.ContainsFunc(m.GetFinalizers(), isOperatorFinalizer) {
				o.Loss.Finalized = append(o.Loss.Finalized, newDependent(m))
			}
		}
		hasFinalizedContents := kinds.IsDefinition(o.Ref) && (taken.isPartial || slices.ContainsFunc(taken.members, isFinalized))
		o.Loss.HasFinalizedObjects = hasFinalizedContents || len(o.Loss.Finalized) > 0
	}
}

// isOperatorFinalizer is false for the finalizers that Kubernetes removes itself.
func isOperatorFinalizer(name string) bool {
	domain, _, _ := strings.Cut(name, "/")
	isOfCollector := name == metav1.FinalizerDeleteDependents || name == metav1.FinalizerOrphanDependents
	return !isOfCollector && domain != "kubernetes.io" && !strings.HasSuffix(domain, ".kubernetes.io")
}

func (c *check) deletesWorkload() bool {
	return slices.ContainsFunc(c.plan.Objects, func(o *plan.Object) bool {
		return o.Op == plan.OpDelete && view.RunsContinuously(o.Ref)
	})
}

// listOperatorObjects returns the objects with finalizers in the API groups of deleted custom resources, if the run may
// delete their operator too. A kind that can't be listed holds nothing, since this run may remove its broken webhook.
func (c *check) listOperatorObjects(ctx context.Context, namespace string, s scope) []member {
	groups := sets.New[string]()
	for _, o := range s.custom {
		if isCustom(o.Ref) {
			groups.Insert(o.Ref.Group)
		}
	}
	if len(groups) == 0 || !c.deletesWorkload() {
		return nil
	}
	served, _ := c.listKinds() // the planner has found the groups of these objects
	served = slice.Filter(served, func(m cluster.Mapping) bool { return groups.Has(m.GVK.Group) })
	found := make([][]member, len(served))
	failures := cluster.TryEachBounded(maxParallelLists, served, func(i int, m cluster.Mapping) (err error) {
		found[i], err = c.list(ctx, m.GVK.GroupKind(), namespace)
		return err
	})
	if slices.ContainsFunc(failures, func(err error) bool { return err != nil }) {
		c.plan.Remarks.Add(plan.NotChecked(plan.TypeDeletion,
			"not checked: whether other objects of %s still need their operator, because they can't be listed", wording.List(sets.List(groups), maxNames)))
	}
	return slice.Filter(slices.Concat(found...), func(m member) bool { return slices.ContainsFunc(m.GetFinalizers(), isOperatorFinalizer) })
}
