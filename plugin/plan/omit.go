package plan

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// omit moves the objects that the user didn't select to Plan.Omitted. It returns the other items.
func (p Planner) omit(out *Plan, all items, found liveSet) (items, error) {
	if p.Only.Empty() && len(p.Except) == 0 {
		return all, nil
	}
	whole := *out
	whole.Objects = slices.Clone(out.Objects)
	for _, left := range all.removed {
		if left.movedTo == "" { // otherwise the entry follows the desired object
			whole.Objects = append(whole.Objects, p.asSelectable(left, found[left.ref]))
		}
	}
	report, only := whole.Report(mask.Default()), p.Only
	only.Kinds = singular(report, only.Kinds)
	if err := checkSelection(report, only); err != nil {
		return all, err
	}
	omitted := map[object.Ref]bool{}
	for i, o := range whole.Objects {
		if p.Except[o.Ref] || !only.selects(report.Objects[i]) {
			omitted[o.Ref], out.Omitted = true, append(out.Omitted, o)
		}
	}
	out.Objects = slices.DeleteFunc(out.Objects, func(o *Object) bool { return omitted[o.Ref] })
	all.candidates = slices.DeleteFunc(all.candidates, func(w *candidate) bool { return omitted[w.out.Ref] })
	all.removed = slices.DeleteFunc(all.removed, func(left *removedEntry) bool { return omitted[left.ref] })
	out.refuseWithoutParent()
	return all, nil
}

// asSelectable converts a removed entry to an Object for the selection. The prune filters haven't
// run yet.
func (p Planner) asSelectable(left *removedEntry, live *unstructured.Unstructured) *Object {
	if live == nil {
		return &Object{Manifest: left.manifest, Ref: left.ref, Key: left.entry.Key, Mapping: left.mapping}
	}
	o := deletion(left, live)
	if !p.Policy.Prune {
		o.Op = OpNone
	}
	return o
}

// refuseWithoutParent refuses new objects whose new Namespace or definition is omitted.
func (p *Plan) refuseWithoutParent() {
	for _, home := range p.Omitted {
		for _, o := range p.Objects {
			if home.Op == OpCreate && o.Op == OpCreate && contains(home.Ref, home.Desired.Body, o.Ref) {
				o.Op, o.Reason = OpRefuse, fmt.Sprintf("it needs %s, which doesn't exist and isn't selected", home.Ref)
			}
		}
	}
}

// contains reports whether home is the Namespace or the definition of an object.
func contains(home object.Ref, body map[string]any, ref object.Ref) bool {
	switch home.GroupKind() {
	case schema.GroupKind{Kind: "Namespace"}:
		return ref.Namespace == home.Name
	case object.CustomResourceDefinition:
		return ref.Group == fields.TextAt(body, "spec", "group") && ref.Kind == fields.TextAt(body, "spec", "names", "kind")
	}
	return false
}

// Partial reports whether the plan omits an object of a manifest that differs or left the files.
func (p *Plan) Partial(manifest string) bool {
	return slices.ContainsFunc(p.Omitted, func(o *Object) bool { return o.Manifest == manifest && (o.Op != OpNone || o.Leaves()) })
}

// OmittedChanges counts the omitted objects that differ.
func (p *Plan) OmittedChanges() int {
	return len(slices.DeleteFunc(slices.Clone(p.Omitted), func(o *Object) bool { return o.Op == OpNone }))
}
