package deletion

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// judgeDataDeleter needs the flag for an object whose controller deletes other objects. Its status may lack them, or
// have a Namespace, so a list without claims proves nothing.
func (c *check) judgeDataDeleter(o *plan.Object, deleter kinds.DataDeleter) {
	text := "deleting it can make " + deleter.Action + describeInventoryClaims(deleter.Claims) + ". To keep them, " + deleter.HowToKeep
	if c.Policy.PruneProtected || !o.Op.Writes() {
		o.AddFinding(plan.Note(plan.TypeDeletion, "%s", text))
		return
	}
	o.RefuseUnless(plan.PruneProtected, text+". To delete them, use "+string(plan.PruneProtected))
}

// findDataDeleters finds the objects whose controllers may delete data together with them.
func findDataDeleters(ctx context.Context, c *check) {
	for _, o := range slice.Filter(c.plan.Objects, isChecked) {
		deleter, isFound := kinds.FindDataDeleter(o.Live)
		switch {
		case isFound:
		case o.Ref.GroupKind() == kinds.ArgoApplicationSet:
			deleter, isFound = c.judgeApplications(ctx, o)
		case isCustom(o.Ref):
			deleter, isFound = c.judgeOperator(ctx, o)
		}
		if isFound {
			c.dataDeleters[o] = deleter
		}
	}
}

// judgeApplications asks the live Applications of an ApplicationSet, since the set may never update them.
func (c *check) judgeApplications(ctx context.Context, o *plan.Object) (kinds.DataDeleter, bool) {
	applications, err := c.Pods.ListKind(ctx, kinds.ArgoApplication, o.Ref.Namespace)
	if err != nil {
		o.AddFinding(plan.Note(plan.TypeDeletion, "its Applications are unknown: %s", err))
	}
	mayDelete := err != nil
	var claims []object.Ref
	for _, application := range applications {
		deleter, isFound := kinds.FindDataDeleter(application.Object)
		if isFound && metav1.IsControlledBy(application, &unstructured.Unstructured{Object: o.Live}) {
			mayDelete = true
			claims = append(claims, deleter.Claims...)
		}
	}
	return kinds.NewApplicationSetDeleter(claims), mayDelete
}

// judgeOperator suspects the finalizer of a custom resource that owns a workload with a bound PVC. It leaves out the
// claims that the resource owns, which checkClaims names.
func (c *check) judgeOperator(ctx context.Context, o *plan.Object) (kinds.DataDeleter, bool) {
	finalizers := slice.Filter((&unstructured.Unstructured{Object: o.Live}).GetFinalizers(), isOperatorFinalizer)
	if len(finalizers) == 0 {
		return kinds.DataDeleter{}, false
	}
	claims, _ := c.list(ctx, kinds.PersistentVolumeClaim, o.Ref.Namespace) // walk has reported the error
	claims = slice.Filter(claims, func(m member) bool {
		isOwned := slices.ContainsFunc(c.cascades[o].members, func(owned member) bool { return owned.ref == m.ref })
		return isLastingClaim(m) && kinds.IsBound(m.Object) && !isOwned
	})
	if len(claims) == 0 {
		return kinds.DataDeleter{}, false
	}
	used := c.listUsedByOwned(ctx, o)
	var lost []object.Ref
	for _, m := range claims {
		ofTemplate := kinds.NewClaimRef(m.ref.Namespace, kinds.TrimOrdinal(m.ref.Name))
		if used.HasAny(m.ref, ofTemplate) {
			lost = append(lost, m.ref)
		}
	}
	return kinds.NewOperatorDeleter(finalizers[0], lost), len(lost) > 0
}

// listUsedByOwned returns the claims of the workloads that an object owns. Those of a template lack their ordinal, since a
// StatefulSet may have no replicas.
func (c *check) listUsedByOwned(ctx context.Context, o *plan.Object) sets.Set[object.Ref] {
	roots := view.NewRoots()
	roots.Add(o.Ref, o.UID, o)
	owners := view.New(c.Pods, c.plan)
	used := sets.New[object.Ref]()
	const question = "whether its operator deletes PVCs"
	for _, kind := range []schema.GroupKind{kinds.StatefulSet, kinds.Deployment, kinds.Pod} {
		workloads, err := c.Pods.ListKind(ctx, kind, o.Ref.Namespace)
		c.reportUnknown(o, question, err)
		for _, m := range newMembers(kind, workloads) {
			claims := kinds.ListWrittenClaims(m.ref, m.Object)
			for _, template := range fields.MapsAt(fields.MapAt(m.Object, "spec"), "volumeClaimTemplates") {
				claims = append(claims, kinds.NewClaimRef(m.ref.Namespace, fields.TextAt(template, "metadata", "name")+"-"+m.ref.Name+"-"))
			}
			if len(claims) == 0 {
				continue
			}
			found, _, err := owners.FindRoots(ctx, m.Unstructured, roots, pods.MaxOwners)
			c.reportUnknown(o, question, err)
			if len(found) > 0 {
				used.Insert(claims...)
			}
		}
	}
	return used
}

// describeInventoryClaims names every claim, since no file of the run shows them.
func describeInventoryClaims(claims []object.Ref) string {
	if len(claims) == 0 {
		return ""
	}
	var names []string
	for _, claim := range claims {
		names = append(names, claim.Namespace+"/"+claim.Name)
	}
	return ", including " + wording.Count(len(claims), "PVC") + ": " + wording.List(names, len(names))
}
