package workload

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Is reports whether an object is a Pod, or of a built-in kind with a Pod template.
func Is(ref object.Ref) bool {
	switch ref.Group {
	case "":
		return ref.Kind == "Pod" || ref.Kind == "ReplicationController"
	case "apps":
		return ref.Kind == "Deployment" || ref.Kind == "StatefulSet" || ref.Kind == "DaemonSet" || ref.Kind == "ReplicaSet"
	case "batch":
		return ref.Kind == "Job" || ref.Kind == "CronJob"
	default:
		return false
	}
}

// Template returns the template of a workload's Pods, or the Pod itself.
func Template(ref object.Ref, body map[string]any) map[string]any {
	switch ref.Kind {
	case "Pod":
		return body
	case "CronJob":
		return fields.MapAt(body, "spec", "jobTemplate", "spec", "template")
	default:
		return fields.MapAt(body, "spec", "template")
	}
}

// PodSpec returns the spec of Template.
func PodSpec(ref object.Ref, body map[string]any) map[string]any {
	return fields.MapAt(Template(ref, body), "spec")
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
	phase := fields.TextAt(pod, "status", "phase")
	return object.Field(pod, "metadata", "deletionTimestamp") != nil || phase == "Succeeded" || phase == "Failed"
}
