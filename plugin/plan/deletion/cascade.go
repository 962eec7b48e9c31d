package deletion

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkCascades notes what is deleted with each definition and Namespace, even if the user hasn't
// allowed that yet. It refuses deletions that would also delete objects that must stay.
func checkCascades(ctx context.Context, c *check) {
	desired := newDesiredDependents(c.plan, c.Desired)
	for _, o := range slices.Clone(c.plan.Objects) {
		if !isChecked(o) {
			continue
		}
		inside := c.readContents(ctx, o)
		if slices.Contains(c.Implicit, o.Ref) {
			if reason := c.explainKeptNamespace(inside); reason != "" {
				c.forget(o, fmt.Sprintf("%s is kept and dropped from the record, because %s", o.Ref, reason))
				continue
			}
			if notes := noteEachClaim(inside); notes != nil {
				inside.notes = notes
			}
		}
		o.Notes, o.Dependents = append(o.Notes, inside.notes...), append(o.Dependents, inside.dependents...)
		if text := describeCascade(desired.find(o), inside, len(c.plan.Omitted) > 0); text != "" {
			refuseOrNote(o, text, c.Policy.PruneDependents, "--prune-dependents")
		}
	}
}

// forget drops an object from the plan and from its record.
func (c *check) forget(o *plan.Object, warning string) {
	c.plan.Objects = slices.DeleteFunc(c.plan.Objects, func(other *plan.Object) bool { return other == o })
	c.plan.Warnings = append(c.plan.Warnings, warning)
	for i := range c.plan.Manifests {
		if m := &c.plan.Manifests[i]; m.Name == o.Manifest {
			m.Gone = append(m.Gone, o.Key)
		}
	}
}

// describeCascade names the objects that must stay, or returns "". partial is set if the user has
// left objects out.
func describeCascade(desired []object.Ref, inside contents, partial bool) string {
	var parts []string
	if len(desired) > 0 && partial {
		parts = append(parts, wording.List(desired, maxNames)+", which this run keeps")
	} else if len(desired) > 0 {
		parts = append(parts, wording.List(desired, maxNames)+", which the files still contain")
	}
	if len(inside.kept) > 0 {
		parts = append(parts, wording.List(inside.kept, maxNames)+", which an annotation keeps")
	}
	for _, manifest := range slices.Sorted(maps.Keys(inside.recorded)) {
		parts = append(parts, wording.List(inside.recorded[manifest], maxNames)+" of manifest "+manifest)
	}
	if len(parts) == 0 {
		return ""
	}
	return "deleting it also deletes " + strings.Join(parts, ", and ")
}

// desiredDependents finds the desired objects that the cluster would delete together with one that
// the run deletes.
type desiredDependents struct {
	// byNamespace and byKind have the objects in the files, in order, and the omitted deletions.
	byNamespace map[string][]object.Ref
	byKind      map[schema.GroupKind][]object.Ref
	// owned has the desired objects whose owners are all deleted by the run, by owner.
	owned map[types.UID][]object.Ref
}

func newDesiredDependents(p *plan.Plan, desired []object.Object) desiredDependents {
	d := desiredDependents{owned: map[types.UID][]object.Ref{}, byNamespace: map[string][]object.Ref{}, byKind: map[schema.GroupKind][]object.Ref{}}
	add := func(ref object.Ref) {
		d.byNamespace[ref.Namespace] = append(d.byNamespace[ref.Namespace], ref)
		d.byKind[ref.GroupKind()] = append(d.byKind[ref.GroupKind()], ref)
	}
	for _, o := range desired {
		add(o.Ref())
	}
	for _, o := range p.Omitted {
		if o.IsRemovedFromFiles() && o.Live != nil {
			add(o.Ref)
		}
	}
	deleted := findCascading(p)
	for _, o := range append(slices.DeleteFunc(slices.Clone(p.Objects), (*plan.Object).IsRemovedFromFiles), p.Omitted...) {
		owners := (&unstructured.Unstructured{Object: o.Live}).GetOwnerReferences()
		if slices.ContainsFunc(owners, func(r metav1.OwnerReference) bool { return deleted[r.UID] == nil }) {
			continue
		}
		for _, owner := range owners {
			d.owned[owner.UID] = append(d.owned[owner.UID], o.Ref)
		}
	}
	return d
}

// find lists the desired objects that the cluster deletes with an object.
func (d desiredDependents) find(o *plan.Object) []object.Ref {
	var inside []object.Ref
	if o.Ref.GroupKind() == namespaceKind {
		inside = d.byNamespace[o.Ref.Name]
	} else if kinds.IsDefinition(o.Ref) {
		inside = d.byKind[kinds.ReadDefinition(o.Live).GroupKind]
	}
	count := map[object.Ref]int{}
	return slices.DeleteFunc(slices.Concat(d.owned[o.UID], inside), func(ref object.Ref) bool {
		count[ref]++
		return count[ref] > 1
	})
}

// Contains reports whether home is the Namespace or the definition of an object.
func Contains(home object.Ref, body map[string]any, ref object.Ref) bool {
	switch home.GroupKind() {
	case schema.GroupKind{Kind: "Namespace"}:
		return ref.Namespace == home.Name
	case kinds.CustomResourceDefinition:
		return ref.GroupKind() == kinds.ReadDefinition(body).GroupKind
	}
	return false
}
