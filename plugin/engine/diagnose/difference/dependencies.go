package difference

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// maxDependencySteps shortens a path to a field of a container. Later steps may have the user's text.
const maxDependencySteps = 4

// compareDependencies returns the workloads that releases have changed since the baseline, behind the Services that
// the variables, arguments or settings of the workload name. A container that never started can't have met them.
func (s *search) compareDependencies(ctx context.Context, b baseline) (items []item) {
	if released := s.Past.at(s.Past.findChange(s.readTemplate)); b.ready.Number == 0 && released.IsGood() {
		b.ready = released // a crash soon after its release may still be that of a later one
	}
	if b.ready.Number == 0 || b.ready.Number == s.Past.current().Number || s.onset.LastStart.IsZero() {
		return nil
	}
	readSetting := func(ref object.Ref) map[string]any {
		if ref.GroupKind() == kinds.PersistentVolumeClaim || kinds.IsInjected(ref) {
			return nil
		}
		body, err := s.Pods.Get(ctx, ref)
		s.noteUnread(ref.Brief(), err)
		return body
	}
	named := links.CountServices(s.ref.Namespace, links.ListAddressTexts(s.ref, s.workload.Object, readSetting))
	seen := map[object.Ref]bool{s.ref: true}
	for _, service := range slices.SortedFunc(maps.Keys(named), object.CompareRefs) {
		for _, ref := range s.listBackends(service) {
			if !seen[ref] && s.hasComparableChange(b, ref) {
				items = append(items, s.describeDependency(b, service, ref)...)
			}
			seen[ref] = true
		}
	}
	return items
}

// listBackends returns the recorded workloads that a recorded Service selects.
func (s *search) listBackends(service object.Ref) (found []object.Ref) {
	current := s.Past.current()
	if !current.has(service) {
		return nil
	}
	selector := links.FindSelector(service, current.body(service))
	for ref := range current.entries {
		if selector == nil || ref.Namespace != service.Namespace || !kinds.IsWorkload(ref) {
			continue
		}
		template := unstructured.Unstructured{Object: kinds.Template(ref, current.body(ref))}
		if selector.Matches(labels.Set(template.GetLabels())) {
			found = append(found, ref)
		}
	}
	slices.SortFunc(found, object.CompareRefs)
	return found
}

// describeDependency returns no item if neither the Pods of a workload nor their number have changed.
func (s *search) describeDependency(b baseline, service, ref object.Ref) []item {
	before := b.ready.body(ref)
	after := s.Past.current().body(ref)
	var paths []string
	for _, c := range compareTemplates(kinds.Template(ref, before), kinds.Template(ref, after)) {
		paths = append(paths, formatPath(c.path[:min(len(c.path), maxDependencySteps)]))
	}
	if !object.Equal(object.Field(before, "spec", "replicas"), object.Field(after, "spec", "replicas")) {
		paths = append(paths, "replicas")
	}
	if len(paths) == 0 {
		return nil
	}
	it := item{Difference: facts.Difference{
		Type:    facts.InDependency,
		Action:  facts.Changed,
		Kind:    ref.Kind,
		Name:    ref.Name,
		Keys:    slices.Compact(paths),
		Service: service.Name,
	}}
	return []item{s.Past.attribute(it, func(r revision) any { return r.body(ref)["spec"] })}
}
