package check

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// nameRule is a rule of the API server for names.
type nameRule struct {
	validate   func(string) []string
	characters string
	maxLength  int
}

const (
	// maxCronJobName leaves room for the suffix of its Jobs.
	maxCronJobName = 52
	maxPortName    = 15
)

var (
	subdomainRule = nameRule{validation.IsDNS1123Subdomain, "lower-case letters, digits, inner dashes and dots", validation.DNS1123SubdomainMaxLength}
	labelRule     = nameRule{validation.IsDNS1123Label, "lower-case letters, digits and inner dashes", validation.DNS1123LabelMaxLength}
)

// findNameRule returns false for the kinds that allow almost any name.
func findNameRule(ref object.Ref) (nameRule, bool) {
	rule := subdomainRule
	switch ref.GroupKind().String() {
	case "Namespace", "Service", "StatefulSet.apps":
		rule = labelRule
	case "Job.batch":
		rule.maxLength = labelRule.maxLength
	case "CronJob.batch":
		rule.maxLength = maxCronJobName
	case "Event", "PodDisruptionBudget.policy", "APIService.apiregistration.k8s.io", "IPAddress.networking.k8s.io":
		return rule, false
	}
	return rule, ref.Group != "rbac.authorization.k8s.io" &&
		ref.Group != "certificates.k8s.io" &&
		!strings.HasSuffix(ref.Group, ".openshift.io")
}

// Names returns a mistake for each name that Kubernetes forbids: of an object, its namespace, and the
// containers, ports and volumes of its Pods. It needs no schema.
func Names(objects []object.Object) (mistakes []object.Mistake) {
	for _, o := range objects {
		ref := o.Ref()
		judge := func(what, name string, rule nameRule) {
			if name != "" && (len(name) > rule.maxLength || len(rule.validate(name)) > 0) {
				text := fmt.Sprintf("Kubernetes forbids %s: use at most %d %s", what, rule.maxLength, rule.characters)
				mistakes = append(mistakes, object.NewMistake(o.Origin.String(), ref, text))
			}
		}
		if rule, isLimited := findNameRule(ref); isLimited {
			judge("this name", ref.Name, rule)
		}
		judge("the name of its namespace", ref.Namespace, labelRule)
		if !kinds.IsWorkload(ref) {
			continue
		}
		pod := kinds.PodSpec(ref, o.Body)
		for _, volume := range fields.MapsAt(pod, "volumes") {
			judge("the name of a volume", fields.TextAt(volume, "name"), labelRule)
		}
		for _, container := range kinds.Containers(pod) {
			judge("the name of a container", fields.TextAt(container, "name"), labelRule)
			for _, port := range fields.MapsAt(container, "ports") {
				judge("the name of a port", fields.TextAt(port, "name"), nameRule{validation.IsValidPortName, labelRule.characters, maxPortName})
			}
		}
	}
	return slices.CompactFunc(mistakes, func(a, b object.Mistake) bool { return a.Text == b.Text })
}
