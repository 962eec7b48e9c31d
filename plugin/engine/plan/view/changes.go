package view

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Change is an object that the plan writes. Before is nil for a creation, and After for a deletion.
type Change struct {
	*plan.Object
	Before, After map[string]any
}

// IsChange reports whether a run changes what an object does in the cluster.
func IsChange(o *plan.Object) bool {
	return o.Op == plan.OpCreate ||
		o.Op == plan.OpReplace ||
		o.Op == plan.OpDelete ||
		(o.Op == plan.OpUpdate && len(o.Differences) > 0)
}

func listChanged(p *plan.Plan) []*plan.Object {
	return slice.Filter(slices.Concat(p.HookDeletions, p.Objects), IsChange)
}

func newChange(o *plan.Object) *Change {
	c := &Change{Object: o, After: o.PredictResult()}
	if !isNew(o) {
		c.Before = object.FoldStringData(o.Live)
	}
	return c
}

// isNew counts a moved workload, since its Pods and volumes don't follow it.
func isNew(o *plan.Object) bool { return o.Live == nil || (kinds.IsWorkload(o.Ref) && IsMoved(o)) }

// IsMoved reports whether a comparison of files has paired an object with one of another namespace.
func IsMoved(o *plan.Object) bool {
	return slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return d.Under("metadata.namespace") })
}

// Is reports whether the object has one of the kinds.
func (c *Change) Is(oneOf ...schema.GroupKind) bool { return slices.Contains(oneOf, c.Ref.GroupKind()) }

// IsEdit reports whether the object exists before and after the plan.
func (c *Change) IsEdit() bool { return c.Before != nil && c.After != nil }

// DiffersAt reports whether the plan changes a field.
func (c *Change) DiffersAt(keys ...string) bool {
	return !object.Equal(object.Field(c.Before, keys...), object.Field(c.After, keys...))
}

// DiffersInPod is DiffersAt for a field in the spec of a workload's Pods.
func (c *Change) DiffersInPod(keys ...string) bool {
	return kinds.IsWorkload(c.Ref) &&
		c.IsEdit() &&
		c.DiffersAt(slices.Concat(kinds.TemplatePath(c.Ref), []string{"spec"}, keys)...)
}

type changeIndex struct {
	all    []*Change
	byRef  map[object.Ref]*Change
	byList map[links.Scope][]*Change
	// lasting has the workloads that run continuously, by namespace.
	lasting map[string][]*Change
}

func indexChanges(changed []*plan.Object) changeIndex {
	index := changeIndex{byRef: map[object.Ref]*Change{}, lasting: map[string][]*Change{}}
	for _, o := range changed {
		c := newChange(o)
		index.all = append(index.all, c)
		index.byRef[o.Ref] = c
		if RunsContinuously(o.Ref) {
			index.lasting[o.Ref.Namespace] = append(index.lasting[o.Ref.Namespace], c)
		}
	}
	index.byList = IndexByList(index.all, func(c *Change) object.Ref { return c.Ref })
	return index
}

// ListChanges returns the changes in the order of the plan.
func (v *View) ListChanges() []*Change { return v.changes().all }

// ListChangesOf returns the changes of one kind. An empty namespace means all namespaces.
func (v *View) ListChangesOf(kind schema.GroupKind, namespace string) []*Change {
	return v.changes().byList[links.Scope{Kind: kind, Namespace: namespace}]
}

// GroupWorkloadChanges returns the changes of workloads that run continuously, by namespace.
func (v *View) GroupWorkloadChanges() map[string][]*Change { return v.changes().lasting }

// FindChange returns nil for an object that the plan doesn't change.
func (v *View) FindChange(ref object.Ref) *Change { return v.changes().byRef[ref] }

// Creates reports whether an object only exists after the plan.
func (v *View) Creates(ref object.Ref) bool {
	o := v.changed()[ref]
	return o != nil && isNew(o)
}

// Deletes reports whether an object only exists before the plan.
func (v *View) Deletes(ref object.Ref) bool {
	c := v.FindChange(ref)
	return c != nil && c.After == nil
}
