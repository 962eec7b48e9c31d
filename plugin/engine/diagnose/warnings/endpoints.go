package warnings

import (
	"context"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// checkEndpoints reports a Service that reaches no Pod.
func (s *search) checkEndpoints(ctx context.Context, ref object.Ref, service map[string]any) []finding {
	selector := links.FindSelector(ref, service)
	if selector == nil {
		return nil
	}
	listed, err := s.Pods.ListSelected(ctx, ref.Namespace, selector)
	if err != nil {
		s.noteUnread(kinds.Pod.Kind, err)
		return nil
	}
	selected := view.NewPods(listed, view.Active)
	isExplained := func(pod view.Pod) bool { return s.isAccountedFor(service, pod) }
	switch {
	case len(selected) == 0:
		return s.checkSelector(ctx, ref, service, selector)
	case !slices.ContainsFunc(selected, isExplained):
		pod := selected[0].Unstructured
		return []finding{{
			kind:    TypeLink,
			text:    "it has no ready Pod: Pod " + pod.GetName(),
			remedy:  cause.Remedy{Advice: "check that Pod", Command: cause.SpellDescribe(pod)},
			explain: func(ctx context.Context, f cause.Finder) cause.Cause { return f.Find(ctx, pod, "") },
		}}
	default:
		return checkPorts(ref, service, selected)
	}
}

// isAccountedFor reports whether a Pod serves, or its workload is a subject that reports why it doesn't.
func (s *search) isAccountedFor(service map[string]any, pod view.Pod) bool {
	return readiness.IsPodReady(pod.Object) ||
		object.Field(service, "spec", "publishNotReadyAddresses") == true ||
		s.subjects[pod.Owner].Live != nil
}

type labelIndex = kinds.LabelIndex[*unstructured.Unstructured]

// checkSelector reports a selector without Pods, unless they are absent on purpose, or another subject explains it.
func (s *search) checkSelector(
	ctx context.Context, ref object.Ref, service map[string]any, selector labels.Selector,
) []finding {
	wanted := kinds.ReadLabels(fields.MapAt(service, "spec", "selector"))
	// Managed clusters hide the Pods of their control plane, which monitoring charts select.
	isHeadlessSystemService := ref.Namespace == metav1.NamespaceSystem &&
		object.Field(service, "spec", "clusterIP") == "None"
	if isHeadlessSystemService || s.awaitsOperator(ref.Namespace, wanted) {
		return nil
	}
	maps.DeleteFunc(wanted, func(key, _ string) bool { return kinds.IsControllerLabel(key) })
	isSelected := func(workload *unstructured.Unstructured) bool {
		template := kinds.Template(object.RefOf(workload.Object), workload.Object)
		return wanted.AsSelectorPreValidated().Matches(kinds.ReadLabels(fields.MapAt(template, "metadata", "labels")))
	}
	own := s.templates[ref.Namespace]
	if own != nil && len(own.Find(wanted.AsSelectorPreValidated())) > 0 {
		return nil
	}
	remedy := cause.Remedy{
		Advice:  "compare its selector with the labels of the Pods",
		Command: []string{"get", "pods", "--show-labels", "-n", ref.Namespace},
	}
	found := finding{kind: TypeLink, text: "it selects no Pod: none has " + selector.String(), remedy: remedy}
	for _, kind := range kinds.ListLastingWorkloads() {
		all, err := s.Pods.ListKind(ctx, kind, ref.Namespace)
		s.noteUnread(kind.Kind, err)
		if err != nil && (kind.Kind == kinds.Deployment.Kind || cluster.IsFailedRead(err)) { // roles often lack the rarer kinds
			return nil
		}
		i := slices.IndexFunc(all, isSelected)
		if i >= 0 {
			if kinds.IsIdle(all[i].Object) || readiness.Of(all[i]).State == readiness.Ready {
				return nil
			}
			found.text = "it selects no Pod: " + kind.Kind + " " + all[i].GetName() + " has none"
			found.explain = func(ctx context.Context, f cause.Finder) cause.Cause { return f.Find(ctx, all[i], "") }
		}
	}
	return []finding{found}
}

// indexTemplates returns the workloads among the subjects by namespace and by the labels of their Pods.
func indexTemplates(subjects map[object.Ref]Subject) map[string]*labelIndex {
	all := map[string]*labelIndex{}
	for ref, subject := range subjects {
		if all[ref.Namespace] == nil {
			all[ref.Namespace] = &labelIndex{}
		}
		template := kinds.Template(ref, subject.Live.Object)
		if template != nil {
			all[ref.Namespace].Add(kinds.ReadLabels(fields.MapAt(template, "metadata", "labels")), subject.Live)
		}
	}
	return all
}

// awaitsOperator reports whether a selector names a custom resource that is idle or not ready.
func (s *search) awaitsOperator(namespace string, selector labels.Set) bool {
	for _, value := range selector {
		if s.withoutPods.Has(object.Ref{Namespace: namespace, Name: value}) {
			return true
		}
	}
	return false
}

// findOperatedWithoutPods returns the namespaces and names for awaitsOperator.
func findOperatedWithoutPods(subjects map[object.Ref]Subject) sets.Set[object.Ref] {
	found := sets.New[object.Ref]()
	for ref, subject := range subjects {
		if !kinds.IsBuiltIn(ref.Group) && (!subject.IsReady || kinds.IsIdle(subject.Live.Object)) {
			found.Insert(object.Ref{Namespace: ref.Namespace, Name: ref.Name})
		}
	}
	return found
}
