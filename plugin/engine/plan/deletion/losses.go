package deletion

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// losses knows which objects one state of a plan deletes. Each change of the plan needs a new one.
type losses struct {
	*view.View
	// roots take their dependents along.
	roots             view.Roots
	deletedNamespaces map[string]bool
}

func newLosses(live *pods.Reader, p *plan.Plan) losses {
	l := losses{View: view.New(live, p), roots: view.NewRoots(), deletedNamespaces: findDeletedNamespaces(p)}
	for uid, o := range findCascading(p) {
		l.roots.Add(o.Ref, uid, o)
	}
	return l
}

// findLosses also has the objects that the run deletes through their definitions.
func (c *check) findLosses() losses {
	l := newLosses(c.Pods, c.plan)
	for _, o := range c.plan.Objects {
		if !kinds.IsDefinition(o.Ref) || !isCascading(o) {
			continue
		}
		for _, m := range c.cascades[o].members {
			l.roots.Add(m.ref, m.GetUID(), o)
		}
	}
	return l
}

// isDeletedWithOwners reports whether the run deletes all owners of an object.
func (l losses) isDeletedWithOwners(ctx context.Context, u *unstructured.Unstructured) (bool, error) {
	_, isOwned, err := l.FindRoots(ctx, u, l.roots, pods.MaxOwners)
	return isOwned, err
}
