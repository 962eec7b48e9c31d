package kinds

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// IsPolicyBinding reports whether an object puts an admission policy into force.
func IsPolicyBinding(ref object.Ref) bool {
	return ref.Group == ValidatingAdmissionPolicy.Group && strings.HasSuffix(ref.Kind, "AdmissionPolicyBinding")
}

// IsAdmissionRule reports whether an object makes the server refuse or change other objects.
func IsAdmissionRule(ref object.Ref) bool {
	kind := ref.GroupKind()
	return kind == ResourceQuota || kind == LimitRange || IsWebhookConfiguration(ref) || IsPolicyBinding(ref)
}

// ReadPolicySelector returns the selector for the Pods of a NetworkPolicy.
func ReadPolicySelector(policy map[string]any) labels.Selector {
	return ParseSelector(fields.Copy(fields.MapAt(policy, "spec", "podSelector")))
}

// Isolates reports whether a NetworkPolicy limits the traffic of Pods in a direction, which is ingress or egress.
func Isolates(policy map[string]any, pods labels.Set, direction string) bool {
	selector := ReadPolicySelector(policy)
	if selector == nil || !selector.Matches(pods) {
		return false
	}
	spec := fields.MapAt(policy, "spec")
	listed, _ := spec["policyTypes"].([]any)
	if len(listed) == 0 {
		return direction == "ingress" || spec[direction] != nil
	}
	return slices.ContainsFunc(listed, func(name any) bool { return strings.EqualFold(fmt.Sprint(name), direction) })
}
