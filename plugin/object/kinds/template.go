package kinds

import (
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// TemplatePath returns the keys of an object's Pod template. They are empty for a Pod. Unknown kinds
// get the usual place, spec.template.
func TemplatePath(ref object.Ref) []string {
	if w, found := workloads[ref.GroupKind()]; found {
		return w.Template
	}
	if ref.GroupKind() == PodTemplate {
		return []string{"template"}
	}
	return specTemplate
}

// Template returns the template of a workload's Pods, or the Pod itself.
func Template(ref object.Ref, body map[string]any) map[string]any {
	return fields.MapAt(body, TemplatePath(ref)...)
}

// PodSpec returns the spec of Template.
func PodSpec(ref object.Ref, body map[string]any) map[string]any {
	return fields.MapAt(Template(ref, body), "spec")
}

// PodSelector returns the selector of a workload's Pods. It returns nil for any other object.
func PodSelector(body map[string]any) labels.Selector {
	raw := fields.MapAt(body, "spec", "selector")
	workload := workloads[object.RefOf(body).GroupKind()]
	switch {
	case len(raw) > 0 && workload.HasSelector:
		return ParseSelector(raw)
	case workload.IsPromoted: // it uses the selector of another workload
		hasHash := map[string]any{"key": workload.HashLabel, "operator": "Exists"}
		return ParseSelector(map[string]any{"matchExpressions": []any{hasHash}})
	default:
		return nil
	}
}

// ParseSelector reads matchLabels and matchExpressions. It returns nil for a missing or invalid selector.
func ParseSelector(raw map[string]any) labels.Selector {
	parsed := &metav1.LabelSelector{}
	if raw == nil || runtime.DefaultUnstructuredConverter.FromUnstructured(raw, parsed) != nil {
		return nil
	}
	selector, err := metav1.LabelSelectorAsSelector(parsed)
	if err != nil {
		return nil
	}
	return selector
}

// ReadLabels converts the labels of a body.
func ReadLabels(values map[string]any) labels.Set {
	out := labels.Set{}
	for key := range values {
		out[key] = fields.TextAt(values, key)
	}
	return out
}

// ReadPodLabels returns the labels of Template.
func ReadPodLabels(ref object.Ref, body map[string]any) labels.Set {
	return ReadLabels(fields.MapAt(Template(ref, body), "metadata", "labels"))
}

// Containers returns the containers of all types in the spec of a Pod.
func Containers(pod map[string]any) []map[string]any {
	var all []map[string]any
	for _, list := range []string{"initContainers", "containers", "ephemeralContainers"} {
		all = append(all, fields.MapsAt(pod, list)...)
	}
	return all
}

// HasEnded reports whether a live Pod is terminating or has finished.
func HasEnded(pod map[string]any) bool {
	return object.Field(pod, "metadata", "deletionTimestamp") != nil || HasFinished(pod)
}

// HasFinished reports whether a live Pod has stopped for good.
func HasFinished(pod map[string]any) bool {
	phase := fields.TextAt(pod, "status", "phase")
	return phase == "Succeeded" || phase == "Failed"
}

// ListImageNames returns the images of the main containers without registry, tag and digest.
func ListImageNames(ref object.Ref, body map[string]any) []string {
	var names []string
	for _, container := range fields.MapsAt(PodSpec(ref, body), "containers") {
		image, _, _ := strings.Cut(fields.TextAt(container, "image"), "@")
		name, _, _ := strings.Cut(path.Base(image), ":")
		names = append(names, name)
	}
	return names
}

// ListArguments returns the commands, arguments and values of variables in all containers.
func ListArguments(pod map[string]any) (words []any) {
	for _, container := range Containers(pod) {
		words = append(words, container["command"], container["args"])
		for _, variable := range fields.MapsAt(container, "env") {
			words = append(words, variable["value"])
		}
	}
	return words
}
