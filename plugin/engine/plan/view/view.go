package view

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// ErrNoCluster is the result of each read of a View without a Reader.
var ErrNoCluster = errors.New("no cluster")

// View is the cluster before and after one state of a plan. It is safe for concurrent use.
type View struct {
	*indexes
	// forbidden and failed are the first errors of their kind.
	forbidden, failed atomic.Pointer[error]
}

// indexes are built on first use, and shared by the forks of a View.
type indexes struct {
	live *pods.Reader
	// planned returns all objects of the plan, also the unchanged and the omitted ones.
	planned func() map[object.Ref]*plan.Object
	known   func() knownObjects
	changes func() changeIndex
	// changed has the objects of changes, which are too costly to build for one question.
	changed func() map[object.Ref]*plan.Object
	// ownerless has the objects of the plan that nothing owns.
	ownerless     func() sets.Set[types.UID]
	plannedRoutes func() *Routes

	lists  cluster.Cache[listKey, Bodies]
	pods   cluster.Cache[podKey, *podIndex]
	routes cluster.Cache[links.Scope, *Routes]
}

// New returns a View that has read nothing yet. live is nil if the plan has older files in place of a cluster.
func New(live *pods.Reader, p *plan.Plan) *View {
	v := &View{indexes: &indexes{live: live}}
	v.planned = sync.OnceValue(func() map[object.Ref]*plan.Object {
		return indexByRef(slices.Concat(p.HookDeletions, p.Omitted, p.Objects))
	})
	v.changed = sync.OnceValue(func() map[object.Ref]*plan.Object { return indexByRef(listChanged(p)) })
	v.known = sync.OnceValue(func() knownObjects { return indexKnown(v.planned()) })
	v.changes = sync.OnceValue(func() changeIndex { return indexChanges(listChanged(p)) })
	v.ownerless = sync.OnceValue(func() sets.Set[types.UID] { return findOwnerless(p) })
	v.plannedRoutes = sync.OnceValue(v.indexPlannedRoutes)
	return v
}

func indexByRef(all []*plan.Object) map[object.Ref]*plan.Object {
	index := make(map[object.Ref]*plan.Object, len(all))
	for _, o := range all {
		index[o.Ref] = o
	}
	return index
}

// Fork returns a View with the same answers, and with Gaps of its own.
func (v *View) Fork() *View { return &View{indexes: v.indexes} }

// Gaps has the first errors among the lists that a View was asked for.
type Gaps struct {
	// Forbidden says that the user lacks a right. After Failed, a later run may get the answer.
	Forbidden, Failed error
}

// Gaps also has the errors that a caller has ignored.
func (v *View) Gaps() Gaps {
	return Gaps{Forbidden: ptr.Deref(v.forbidden.Load(), nil), Failed: ptr.Deref(v.failed.Load(), nil)}
}

func (v *View) noteGap(err error) {
	if v.live == nil {
		return
	}
	switch cluster.JudgeRead(err) {
	case cluster.ReadAnswered:
	case cluster.ReadDenied:
		v.forbidden.CompareAndSwap(nil, &err)
	case cluster.ReadFailed:
		v.failed.CompareAndSwap(nil, &err)
	}
}
