package deletion

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
)

// ancestry follows the owners of objects upward to the objects of a plan.
type ancestry struct {
	live *pods.Reader
	// planned are the objects at which a chain ends. stays has the other objects of the plan, whose
	// owners aren't read.
	planned           map[types.UID]*plan.Object
	stays             map[types.UID]bool
	deletedNamespaces map[string]bool
	applications      map[object.Ref]*plan.Object
	// users has the Pods of a namespace by the objects that they need.
	users *cluster.Cache[string, usersByObject]
}

func newAncestry(live *pods.Reader, p *plan.Plan, planned map[types.UID]*plan.Object) ancestry {
	a := ancestry{
		live:    live,
		planned: planned,
		stays:   map[types.UID]bool{},
		users:   &cluster.Cache[string, usersByObject]{},
	}
	a.deletedNamespaces = findDeletedNamespaces(p)
	a.applications = map[object.Ref]*plan.Object{}
	for _, o := range planned {
		if kinds.IsApplication(o.Ref) {
			a.applications[o.Ref] = o
		}
	}
	for _, o := range slices.Concat(p.Objects, p.Omitted) {
		a.stays[o.UID] = planned[o.UID] == nil &&
			len((&unstructured.Unstructured{Object: o.Live}).GetOwnerReferences()) == 0
	}
	return a
}

// newAncestry ends the chains at the objects that the run deletes, also through their definitions.
func (c *check) newAncestry() ancestry {
	a := newAncestry(c.Pods, c.plan, findCascading(c.plan))
	for _, o := range c.plan.Objects {
		if !kinds.IsDefinition(o.Ref) || !isCascading(o) {
			continue
		}
		for _, m := range c.cascades[o].members {
			a.planned[m.GetUID()] = cmp.Or(a.planned[m.GetUID()], o)
			if kinds.IsApplication(m.ref) {
				a.applications[m.ref] = a.planned[m.GetUID()]
			}
		}
	}
	return a
}

// findRoots returns the planned objects at which the chains of an object's owners end. gone is false
// if the object has no owner, or if a chain ends elsewhere. An owner that no longer exists counts as
// gone, because the cluster then deletes its dependents.
func (a ancestry) findRoots(
	ctx context.Context, u *unstructured.Unstructured, depth int,
) (roots []*plan.Object, gone bool, err error) {
	refs := u.GetOwnerReferences()
	app, found := prune.FindDeletingApplication(u.Object)
	if found && len(refs) == 0 && a.applications[app] != nil {
		return []*plan.Object{a.applications[app]}, true, nil
	}
	if len(refs) == 0 {
		return nil, false, nil
	}
	for _, ref := range refs {
		o := a.planned[ref.UID]
		if o != nil {
			roots = append(roots, o)
			continue
		}
		if a.stays[ref.UID] || depth == pods.MaxOwners {
			return nil, false, nil
		}
		owner, err := a.live.FindOwner(ctx, u.GetNamespace(), ref)
		if cluster.JudgeRead(err) != cluster.ReadAnswered {
			return nil, false, err
		}
		if err != nil { // the cluster keeps the dependents of a kind that it doesn't know
			return nil, false, nil //nolint:nilerr // this error is an answer
		}
		if owner == nil {
			continue
		}
		above, gone, err := a.findRoots(ctx, owner, depth+1)
		if !gone {
			return nil, false, err
		}
		roots = append(roots, above...)
	}
	return roots, true, nil
}
