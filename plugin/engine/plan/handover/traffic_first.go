package handover

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// explainTrafficFirst returns why the new Pods may only get ready after the traffic has moved, or "".
func (s *search) explainTrafficFirst(o *plan.Object, m move, backends []*plan.Object) string {
	hasGates := func(pod map[string]any) bool {
		return len(fields.MapsAt(fields.MapAt(pod, "spec"), "readinessGates")) > 0
	}
	hadGates := slices.ContainsFunc(m.from, func(pod view.Pod) bool { return hasGates(pod.Object) })
	isClient := kinds.IsWorkload(o.Ref) || o.Ref.GroupKind() == kinds.ConfigMap || o.Ref.GroupKind() == kinds.Secret
	isOwnSelector := o.Ref == m.to
	for _, workload := range backends {
		body := readResult(workload)
		switch {
		case isClient:
		case hadGates || hasGates(kinds.Template(workload.Ref, body)):
			return "the Pods have readiness gates"
		case !isOwnSelector && mountsNewCertificate(workload.Ref, body, o):
			return "the Pods need its certificate"
		case isSteeredBy(o.Ref, workload.Ref, body):
			return "the controller of " + workload.Ref.Brief() + " needs it"
		case !isOwnSelector:
		case fields.TextAt(m.service, "spec", "clusterIP") == "None":
			return "it is headless"
		case object.Field(m.service, "spec", "publishNotReadyAddresses") == true:
			return "it publishes Pods that aren't ready"
		case links.CountServices(workload.Ref.Namespace, s.listSettings(workload.Ref, body))[m.to] > 0:
			return "the new Pods name it"
		}
	}
	return ""
}

// isSteeredBy reports whether a Rollout directs the traffic of a Service, an Ingress or a route. Its controller
// starts no Pod while that object doesn't fit.
func isSteeredBy(mover, workload object.Ref, body map[string]any) bool {
	if workload.GroupKind() != kinds.Rollout {
		return false
	}
	if mover.GroupKind() != kinds.Service {
		return object.Field(body, "spec", "strategy", "canary", "trafficRouting") != nil
	}
	return slices.ContainsFunc(links.Find(workload, body), func(l links.Link) bool { return l.Target == mover })
}

// mountsNewCertificate reports whether Pods read a Secret that an Ingress newly names. cert-manager creates it for the Ingress.
func mountsNewCertificate(workload object.Ref, body map[string]any, ingress *plan.Object) bool {
	isSecret := func(l links.Link) bool { return l.Target.Kind == kinds.Secret.Kind }
	old := links.ListTargets(ingress.Ref, ingress.Live, isSecret)
	read := links.ListTargets(workload, body, isSecret)
	return slices.ContainsFunc(links.ListTargets(ingress.Ref, ingress.PredictResult(), isSecret), func(secret object.Ref) bool {
		return slices.Contains(read, secret) && !slices.Contains(old, secret)
	})
}

// listSettings returns the arguments and variables of a workload's containers. It has the values of the
// ConfigMaps in the files, but not the program and the variables for telemetry, which often have the name of the Service.
func (s *search) listSettings(workload object.Ref, body map[string]any) (texts []string) {
	addVariable := func(name string, value any) {
		text, isText := value.(string)
		if isText && !strings.HasPrefix(name, "OTEL_") && !strings.HasPrefix(name, "DD_") {
			texts = append(texts, text)
		}
	}
	for _, container := range kinds.Containers(kinds.PodSpec(workload, body)) {
		command, _ := container["command"].([]any)
		args, _ := container["args"].([]any)
		for _, word := range slices.Concat(command[min(1, len(command)):], args) {
			texts = append(texts, fmt.Sprint(word))
		}
		for _, variable := range fields.MapsAt(container, "env") {
			addVariable(fields.TextAt(variable, "name"), variable["value"])
		}
	}
	for _, l := range links.Find(workload, body) {
		source := s.desired[l.Target]
		isVariable := l.Use == links.AsVariable || l.Use == links.AsEnvFrom
		if source == nil || l.Target.Kind != kinds.ConfigMap.Kind || !isVariable {
			continue
		}
		for key, value := range fields.MapAt(source.Desired.Body, "data") {
			if len(l.Keys) == 0 || slices.Contains(l.Keys, key) {
				addVariable(key, value)
			}
		}
	}
	return texts
}
