package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// refuseCascades notes how many objects are deleted with each definition and Namespace, even if the
// user hasn't allowed that yet. It refuses deletions that would also delete desired objects or
// objects that an annotation keeps.
func refuseCascades(ctx context.Context, d *draft) {
	all := newDependents(d.plan, d.inputs)
	for _, o := range d.plan.Objects {
		if o.Live == nil || !o.Leaves() && o.Op != plan.OpReplace {
			continue
		}
		note, kept := "", []object.Ref(nil)
		switch {
		case !o.Leaves():
		case o.Ref.GroupKind() == object.CustomResourceDefinition:
			note, kept = countObjectsOfKind(ctx, d.planner.Cluster, o)
		case o.Ref.GroupKind() == schema.GroupKind{Kind: "Namespace"}:
			note, kept = countObjectsInNamespace(ctx, d.planner, o, recordedRefs(d.plan))
		}
		if note != "" {
			o.Notes = append(o.Notes, note)
		}
		refuseCascade(d.planner, o, all.find(o), kept)
	}
}

// refuseCascade refuses a deletion that would also delete desired or kept objects. If the policy
// allows the deletion, it only adds a note.
func refuseCascade(p *Planner, o *plan.Object, desired, kept []object.Ref) {
	var cascaded []string
	if len(desired) > 0 && p.selectsPart() {
		cascaded = append(cascaded, listSome(desired)+", which this run keeps")
	} else if len(desired) > 0 {
		cascaded = append(cascaded, listSome(desired)+", which the files still contain")
	}
	if len(kept) > 0 {
		cascaded = append(cascaded, listSome(kept)+", which an annotation keeps")
	}
	if len(cascaded) == 0 {
		return
	}
	text := "deleting it also deletes " + strings.Join(cascaded, ", and ")
	if p.Policy.PruneDependents || o.Op != plan.OpDelete && o.Op != plan.OpReplace {
		o.Notes = append(o.Notes, text)
		return
	}
	o.SetOp(plan.OpRefuse, text+"; allow it with --prune-dependents")
}

// listSome names up to three objects.
func listSome(refs []object.Ref) string {
	const most = 3
	var names []string
	for _, ref := range refs[:min(len(refs), most)] {
		names = append(names, ref.String())
	}
	if more := len(refs) - most; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), more)
	}
	return strings.Join(names, ", ")
}

// dependents finds the objects that the cluster would delete together with one that the run
// deletes, although they are desired or an annotation keeps them.
type dependents struct {
	// desired has the objects in the files, in order. Objects of manifests that
	// aren't part of the run count too, and so do omitted deletions.
	desired []object.Ref
	// owned has the desired objects whose owners are all deleted by the run, by owner.
	owned map[types.UID][]object.Ref
}

func newDependents(out *plan.Plan, inputs []Input) dependents {
	c := dependents{owned: map[types.UID][]object.Ref{}}
	for _, in := range inputs {
		for _, o := range in.Objects {
			c.desired = append(c.desired, o.Ref())
		}
	}
	for _, o := range out.Omitted {
		if o.Leaves() && o.Live != nil {
			c.desired = append(c.desired, o.Ref)
		}
	}
	deleted := map[types.UID]bool{}
	for _, o := range out.Objects {
		deleted[o.UID] = deleted[o.UID] || deletesDependents(o)
	}
	for _, o := range append(slices.DeleteFunc(slices.Clone(out.Objects), (*plan.Object).Leaves), out.Omitted...) {
		owners := (&unstructured.Unstructured{Object: o.Live}).GetOwnerReferences()
		if slices.ContainsFunc(owners, func(r metav1.OwnerReference) bool { return !deleted[r.UID] }) {
			continue
		}
		for _, owner := range owners {
			c.owned[owner.UID] = append(c.owned[owner.UID], o.Ref)
		}
	}
	return c
}

// deletesDependents reports whether the run deletes an object together with its dependents.
func deletesDependents(o *plan.Object) bool {
	return (o.Op == plan.OpDelete || o.Op == plan.OpReplace) && o.Strategy.Propagation != metav1.DeletePropagationOrphan
}

// find lists the desired objects that the cluster deletes with an object.
func (c dependents) find(o *plan.Object) []object.Ref {
	out := slices.Clone(c.owned[o.UID])
	for _, ref := range c.desired {
		if contains(o.Ref, o.Live, ref) && !slices.Contains(out, ref) {
			out = append(out, ref)
		}
	}
	return out
}
