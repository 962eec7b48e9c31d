package readiness

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	podresource "k8s.io/component-helpers/resource"
)

// explainUnscheduled quotes the scheduler, and adds the Pod's own values. The scheduler only names their fields.
func explainUnscheduled(scheduled Condition, pod *corev1.Pod) string {
	demands := listLackingRequests(scheduled.Message, pod)
	if strings.Contains(scheduled.Message, "node affinity/selector") {
		demands = append(demands, listNodeDemands(pod.Spec)...)
	}
	if len(demands) == 0 {
		return scheduled.Text()
	}
	return strings.TrimSuffix(scheduled.Text(), ".") + ". The Pod has " + strings.Join(demands, " and ")
}

// listLackingRequests returns the requests that a message calls insufficient. They are sums, as the scheduler counts them.
func listLackingRequests(message string, pod *corev1.Pod) (demands []string) {
	var lacking []string
	words := strings.Fields(message)
	for i := 1; i < len(words); i++ {
		if words[i-1] == "Insufficient" {
			lacking = append(lacking, strings.TrimRight(words[i], ".,"))
		}
	}
	requests := podresource.PodRequests(pod, podresource.PodResourcesOptions{})
	for _, name := range slices.Sorted(maps.Keys(requests)) {
		amount := requests[name]
		if slices.Contains(lacking, string(name)) {
			demands = append(demands, "the request "+string(name)+"="+amount.String())
		}
	}
	return demands
}

func listNodeDemands(spec corev1.PodSpec) (demands []string) {
	if len(spec.NodeSelector) > 0 {
		demands = append(demands, "the node selector "+labels.Set(spec.NodeSelector).String())
	}
	if spec.Affinity == nil || spec.Affinity.NodeAffinity == nil {
		return demands
	}
	required := spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if required == nil {
		return demands
	}
	var alternatives []string
	for _, term := range required.NodeSelectorTerms {
		alternatives = append(alternatives, formatTerm(term))
	}
	return append(demands, "the node affinity "+strings.Join(alternatives, " or "))
}

// formatTerm returns a text such as "zone In (a, b), gpu Exists".
func formatTerm(term corev1.NodeSelectorTerm) string {
	var parts []string
	for _, r := range slices.Concat(term.MatchExpressions, term.MatchFields) {
		text := r.Key + " " + string(r.Operator)
		if len(r.Values) > 0 {
			text += " (" + strings.Join(r.Values, ", ") + ")"
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}
