package view

import (
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// knownObjects are the objects of a plan that exist.
type knownObjects struct {
	bodies Bodies
	byList func() map[links.Scope][]object.Ref
	// workloads are by namespace.
	workloads map[string][]object.Ref
}

func indexKnown(planned map[object.Ref]*plan.Object) knownObjects {
	known := knownObjects{bodies: Bodies{}, workloads: map[string][]object.Ref{}}
	for ref, o := range planned {
		if o.Live == nil {
			continue
		}
		known.bodies[ref] = object.FoldStringData(o.ReadCurrent())
		if kinds.IsWorkload(ref) {
			known.workloads[ref.Namespace] = append(known.workloads[ref.Namespace], ref)
		}
	}
	known.byList = sync.OnceValue(func() map[links.Scope][]object.Ref {
		return IndexByList(slices.Collect(maps.Keys(known.bodies)), func(ref object.Ref) object.Ref { return ref })
	})
	return known
}

// FindPlanned returns an object of the plan, or nil. Unchanged and omitted objects count.
func (v *View) FindPlanned(ref object.Ref) *plan.Object { return v.planned()[ref] }

// ListPlanned returns the objects of FindPlanned, sorted.
func (v *View) ListPlanned() []object.Ref {
	return slices.SortedFunc(maps.Keys(v.planned()), object.CompareRefs)
}

// FindKnown returns an object of the plan as it is now, or nil. An unchanged object whose metadata proved that has
// its desired body.
func (v *View) FindKnown(ref object.Ref) map[string]any { return v.known().bodies[ref] }

// ListAllKnown returns all objects of FindKnown.
func (v *View) ListAllKnown() Bodies { return v.known().bodies }

// ListKnown returns the objects of FindKnown with one kind. An empty namespace means all namespaces.
func (v *View) ListKnown(kind schema.GroupKind, namespace string) []object.Ref {
	return v.known().byList()[links.Scope{Kind: kind, Namespace: namespace}]
}

// ListKnownWorkloads is ListKnown for all kinds of workloads in one namespace.
func (v *View) ListKnownWorkloads(namespace string) []object.Ref {
	return v.known().workloads[namespace]
}
