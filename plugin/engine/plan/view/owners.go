package view

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Roots are objects of the plan at which chains of owners end.
type Roots struct {
	ByUID map[types.UID]*plan.Object
	// applications own their objects through labels.
	applications map[object.Ref]*plan.Object
}

// NewRoots returns Roots without objects.
func NewRoots() Roots {
	return Roots{ByUID: map[types.UID]*plan.Object{}, applications: map[object.Ref]*plan.Object{}}
}

// Add ends the chains at a live object, unless they end there already. root is that object, or takes it along.
func (r Roots) Add(ref object.Ref, uid types.UID, root *plan.Object) {
	r.ByUID[uid] = cmp.Or(r.ByUID[uid], root)
	if kinds.IsApplication(ref) {
		r.applications[ref] = r.ByUID[uid]
	}
}

// FindRoots returns the roots at which the chains of an object's owners end. isOwned is false if the object has no
// owner, or if a chain ends elsewhere. An owner that no longer exists counts as a root, because the cluster then
// deletes its dependents. It reads at most depth owners of each chain.
func (v *View) FindRoots(
	ctx context.Context, u *unstructured.Unstructured, among Roots, depth int,
) (roots []*plan.Object, isOwned bool, err error) {
	refs := u.GetOwnerReferences()
	app, found := prune.FindDeletingApplication(u.Object)
	if found && len(refs) == 0 && among.applications[app] != nil {
		return []*plan.Object{among.applications[app]}, true, nil
	}
	for _, ref := range refs {
		above, isOwned, err := v.followOwner(ctx, u.GetNamespace(), ref, among, depth)
		if !isOwned {
			return nil, false, err
		}
		roots = append(roots, above...)
	}
	return roots, len(refs) > 0, nil
}

func (v *View) followOwner(
	ctx context.Context, namespace string, ref metav1.OwnerReference, among Roots, depth int,
) (roots []*plan.Object, isOwned bool, err error) {
	if root := among.ByUID[ref.UID]; root != nil {
		return []*plan.Object{root}, true, nil
	}
	if v.ownerless().Has(ref.UID) || depth == 0 {
		return nil, false, nil
	}
	owner, err := v.live.FindOwner(ctx, namespace, ref)
	switch {
	case cluster.JudgeRead(err) != cluster.ReadAnswered:
		return nil, false, err
	case owner == nil: // with an error, the cluster doesn't know the kind, and keeps its dependents
		return nil, err == nil, nil
	}
	return v.FindRoots(ctx, owner, among, depth-1)
}

func findOwnerless(p *plan.Plan) sets.Set[types.UID] {
	found := sets.New[types.UID]()
	for _, o := range slices.Concat(p.Objects, p.Omitted) {
		if len((&unstructured.Unstructured{Object: o.Live}).GetOwnerReferences()) == 0 {
			found.Insert(o.UID)
		}
	}
	return found
}

// Owns reports whether a Pod belongs to an object. It only reads owners for a custom resource, whose workloads have
// unknown names.
func (v *View) Owns(ctx context.Context, ref object.Ref, pod Pod) (bool, error) {
	if kinds.IsWorkload(ref) {
		return ref == pod.Owner || ref == pod.Ref, nil
	}
	chain, err := v.live.FindChain(ctx, pod.Ref, pod, func(owner object.Ref, _ labels.Set) bool { return owner == ref })
	return chain != nil, err
}
