package planner

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// PreviewBounds are the namespaces that matter to a preview.
type PreviewBounds struct {
	// Own is the namespace that the preview declares, or "".
	Own string
	// Hosts maps namespaces to the environments that use them. Previews don't count.
	Hosts map[string]string
}

// PreviewAdvice is for a preview whose files name the namespace of another environment.
const PreviewAdvice = "set the manifest's kustomize.namespace, yaml.namespace or helm.namespace to the preview's namespace"

// confinePreview keeps a preview away from the objects of others in the namespace of a lasting environment.
// If it has no object in a namespace of its own, its files probably ignore that namespace.
func confinePreview(d *Draft) {
	bounds := d.planner.Preview
	if len(bounds.Hosts) == 0 {
		return
	}
	isOwn := func(o object.Object) bool {
		return o.Namespace() != "" &&
			(o.Namespace() == bounds.Own || (bounds.Own == "" && bounds.Hosts[o.Namespace()] == ""))
	}
	hasOwn := slices.ContainsFunc(d.planner.Manifests, func(in Input) bool { return slices.ContainsFunc(in.Objects, isOwn) })
	for _, s := range d.subjects {
		namespace := kinds.FindNamespace(s.Ref)
		if bounds.Hosts[namespace] == "" {
			continue
		}
		isAlreadyOurs := s.recorded && s.Op != plan.OpCreate
		isUnwritable := !s.Op.Writes() && s.Op != plan.OpNone
		if isAlreadyOurs || isUnwritable || s.Strategy.LeftAlone() {
			continue
		}
		place := fmt.Sprintf("namespace %s belongs to environment %s", namespace, bounds.Hosts[namespace])
		switch {
		case !hasOwn:
			s.SetOp(plan.OpRefuse, place+", and the preview has no object in its own: "+PreviewAdvice)
		case s.Op == plan.OpCreate:
			remark(s.newCaution(plan.TypeOwnership, place+", but the preview creates this object there"))(s)
		case s.Op == plan.OpNone || s.changesOnlyLabel():
			s.SetOp(plan.OpSkip, "")
			s.AddFinding(plan.Note(plan.TypeOwnership, "%s, so the preview uses this object without adopting it", place))
		default:
			s.SetOp(plan.OpRefuse, place+", so a preview doesn't change this object: give it another name in previews, or leave it out")
		}
	}
}
