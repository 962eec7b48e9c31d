package order

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// afterFinalizers keeps an operator until the objects with its finalizers are deleted. No field names the controller
// of a kind, so all built-in objects of its likely manifests wait. The user's change rules win.
func afterFinalizers(s *orderSide) {
	finalized := map[string][]int{}
	for _, i := range s.members {
		if o := s.objects[i]; needsController(o) {
			finalized[readAPIGroup(o)] = append(finalized[readAPIGroup(o)], i)
		}
	}
	for _, apiGroup := range slices.Sorted(maps.Keys(finalized)) {
		gate := s.group("the finalizers of " + apiGroup)
		for _, i := range finalized[apiGroup] {
			s.link(i, Edge{On: gate, Hard: true, Why: "it may be the controller of its finalizers"})
		}
		operators := findOperators(s, apiGroup)
		earlier := s.graph.findNeeded(gate)
		for _, i := range s.members {
			o := s.objects[i]
			isPart := o.Deleted && operators.Has(o.Manifest) && kinds.IsBuiltIn(o.Ref.Group) && !kinds.IsDefinition(o.Ref)
			if isPart && !earlier.Has(i) {
				s.link(gate, Edge{On: i, Hard: true, Why: "finalizers may still need it"})
			}
		}
	}
}

func needsController(o *Object) bool {
	hasFinalizer := !kinds.IsBuiltIn(o.Ref.Group) && object.Field(o.Body, "metadata", "finalizers") != nil
	return o.IsRemovedFromFiles && (hasFinalizer || o.HasFinalizedObjects)
}

// readAPIGroup returns the group of an object, or the group that a CRD defines.
func readAPIGroup(o *Object) string {
	if !kinds.IsDefinition(o.Ref) {
		return o.Ref.Group
	}
	_, group, _ := strings.Cut(o.Ref.Name, ".")
	return group
}

// findOperators returns the manifests that lose a workload, and a CRD of the group or the permission to change its
// objects. Without such a sign, a CRD goes before all workloads.
func findOperators(s *orderSide, apiGroup string) sets.Set[string] {
	withWorkload := sets.New[string]()
	withSign := sets.New[string]()
	hasFinalizedCRD := false
	for _, o := range s.objects {
		switch {
		case kinds.IsWorkload(o.Ref) && !kinds.FindWorkload(o.Ref.GroupKind()).Ends:
			withWorkload.Insert(o.Manifest)
		case kinds.IsDefinition(o.Ref) && readAPIGroup(o) == apiGroup:
			withSign.Insert(o.Manifest)
			hasFinalizedCRD = hasFinalizedCRD || o.HasFinalizedObjects
		case o.Ref.Group == groupRBAC && allowsChanges(o.Body, apiGroup):
			withSign.Insert(o.Manifest)
		}
	}
	likely := withWorkload.Intersection(withSign)
	if len(likely) == 0 && hasFinalizedCRD {
		return withWorkload
	}
	return likely
}

func allowsChanges(role map[string]any, apiGroup string) bool {
	return slices.ContainsFunc(fields.MapsAt(role, "rules"), func(rule map[string]any) bool {
		verbs := sets.New(readStrings(rule["verbs"])...)
		return slices.Contains(readStrings(rule["apiGroups"]), apiGroup) && verbs.HasAny("update", "patch", "*")
	})
}
