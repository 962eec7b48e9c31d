package admission

import (
	"fmt"
	"strings"
)

// restartedAt is the annotation that "kubectl rollout restart" sets in the Pod template.
const restartedAt = "kubectl.kubernetes.io/restartedAt"

// isRestart returns a CEL expression that is true if a request changes only restartedAt of a
// workload. The API server itself changes the ignored parts of the metadata.
func isRestart() string {
	const template = "spec.template.metadata"
	return strings.Join([]string{
		"request.operation == 'UPDATE' && request.resource.group == 'apps' && request.resource.resource in ['deployments', 'statefulsets', 'daemonsets']",
		fmt.Sprintf("object.%[1]s.?annotations[?'%[2]s'] != oldObject.%[1]s.?annotations[?'%[2]s']",
			template, restartedAt),
		equalExcept("metadata", "annotations", "generation", "managedFields"),
		equalExcept("metadata.?annotations.orValue({})", "deprecated.daemonset.template.generation"),
		equalExcept("spec", "template"),
		equalExcept("spec.template", "metadata"),
		equalExcept(template, "annotations"),
		equalExcept(template+".?annotations.orValue({})", restartedAt),
	}, " &&\n")
}

// equalExcept returns a CEL expression that compares a map of the object with the old one.
func equalExcept(path string, keys ...string) string {
	return fmt.Sprintf("[object, oldObject].all(o, o.%[1]s.all(k, k in ['%[2]s'] || object.%[1]s[?k] == oldObject.%[1]s[?k]))",
		path, strings.Join(keys, "', '"))
}
