package planner

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// newcomers are the new objects of a plan that have no predecessor.
type newcomers struct {
	objects []*plan.Object
	kinds   map[schema.GroupKind]bool
	// predecessors have left the files, and already have a partner.
	predecessors map[object.Ref]bool
}

func listNewcomers(all []*plan.Object) newcomers {
	n := newcomers{kinds: map[schema.GroupKind]bool{}, predecessors: map[object.Ref]bool{}}
	for _, o := range all {
		switch {
		case o.Predecessor != nil:
			n.predecessors[o.Predecessor.Ref] = true
		case o.IsFirstCreation():
			n.objects = append(n.objects, o)
			n.kinds[o.Ref.GroupKind()] = true
		}
	}
	return n
}

// mayResemble reports whether a new object may be paired with one that has left the files.
func (n newcomers) mayResemble(ref object.Ref) bool {
	return n.kinds[ref.GroupKind()] && !n.predecessors[ref]
}

// pair sets Similar. Diff.Before of a departed object is its last version in the files.
func (n newcomers) pair(departed []*plan.Object) {
	if len(departed) == 0 {
		return
	}
	var before, after []map[string]any
	for _, o := range departed {
		before = append(before, o.Diff.Before)
	}
	for _, o := range n.objects {
		after = append(after, compare.NormalizeApplied(o.Desired.Body))
	}
	for next, i := range report.FindSimilar(before, after) {
		o := n.objects[next]
		o.Similar = departed[i]
		o.Similar.Diff.Before = withName(before[i], o.Ref.Name)
		o.Similar.Diff.After = after[next]
	}
}

// pairSimilar compares each new object with a similar one that has left the files. It uses the last apply of that
// object, since the live one has the defaults of the server. It changes no operation.
func pairSimilar(d *Draft) {
	n := listNewcomers(d.Plan.Objects)
	removed := slice.Filter(d.removed, func(e *removedEntry) bool {
		return n.mayResemble(e.ref) && d.live[e.ref] != nil && e.movedTo == "" && e.entry.LastApplied() != nil
	})
	var departed []*plan.Object
	for _, e := range removed {
		live := compare.Normalize(d.live[e.ref].Object)
		applied := reveal(d.planner.Hasher, e.entry, e.entry.LastApplied(), live, live)
		departed = append(departed, &plan.Object{
			Ref:     e.ref,
			Live:    live,
			Masking: newMasking(d.planner, e.entry),
			Diff:    plan.Diff{Before: compare.NormalizeApplied(applied)},
		})
	}
	n.pair(departed)
}

// pairSimilarFiles is pairSimilar for two sets of files.
func pairSimilarFiles(desired, deleted []*plan.Object) {
	n := listNewcomers(desired)
	var departed []*plan.Object
	for _, o := range deleted {
		if n.mayResemble(o.Ref) {
			departed = append(departed, &plan.Object{Ref: o.Ref, Live: o.Live, Diff: plan.Diff{Before: compare.NormalizeApplied(o.Live)}})
		}
	}
	n.pair(departed)
}
