package report

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// This file finds the changes that only spell something differently, so that they are no risks.

// onlySpellsDefaults reports whether a change of a security context adds or removes nothing but defaults.
func (o Object) onlySpellsDefaults(c Change) bool {
	return object.Equal(o.dropDefaults(c, c.Before.V), o.dropDefaults(c, c.After.V))
}

// dropDefaults takes one of the values of a change. A container's runAsNonRoot overrides that of its Pod.
func (o Object) dropDefaults(c Change, value any) any {
	inheritsNonRoot := object.Field(findPodSpec(o.After), "securityContext", "runAsNonRoot") == true
	return dropSecurityDefaults(c.Path[len(c.Path)-1].Name, value, inheritsNonRoot)
}

// dropSecurityDefaults returns nil for a value that means the same as none.
func dropSecurityDefaults(key string, value any, inheritsNonRoot bool) any {
	switch value := value.(type) {
	case map[string]any:
		rest := map[string]any{}
		for name, inner := range value {
			if kept := dropSecurityDefaults(name, inner, inheritsNonRoot); kept != nil {
				rest[name] = kept
			}
		}
		if len(rest) == 0 {
			return nil
		}
		return rest
	case bool:
		isDefault := value == (key == "allowPrivilegeEscalation") && (key != "runAsNonRoot" || !inheritsNonRoot)
		if isDefault {
			return nil
		}
	case []any:
		if len(value) == 0 {
			return nil
		}
	}
	return value
}

func (o Object) isNetworkPolicy() bool {
	return o.Kind == "NetworkPolicy" && strings.HasPrefix(o.APIVersion, "networking.k8s.io/")
}

// hasSamePolicy reports whether a NetworkPolicy or a PodDisruptionBudget means what it meant before.
func (o Object) hasSamePolicy() bool {
	return object.Equal(o.completePolicy(o.Before)["spec"], o.completePolicy(o.After)["spec"])
}

// completePolicy returns a copy of a policy with its defaults, and with numbers for the known names of ports.
func (o Object) completePolicy(policy map[string]any) map[string]any {
	policy = object.Copy(policy)
	spec := fields.MapAt(policy, "spec")
	if spec == nil {
		return policy
	}
	if !o.isNetworkPolicy() {
		spec["unhealthyPodEvictionPolicy"] = cmp.Or(fields.TextAt(spec, "unhealthyPodEvictionPolicy"), "IfHealthyBudget")
		return policy
	}
	if len(asList(spec["policyTypes"])) == 0 {
		spec["policyTypes"] = []any{"Ingress", "Egress"}[:1+min(len(asList(spec["egress"])), 1)]
	}
	if spec["podSelector"] == nil {
		spec["podSelector"] = map[string]any{}
	}
	for _, direction := range []string{"ingress", "egress"} {
		for _, rule := range fields.MapsAt(spec, direction) {
			for _, port := range fields.MapsAt(rule, "ports") {
				port["protocol"] = cmp.Or(fields.TextAt(port, "protocol"), "TCP")
				if number := o.portNumbers[direction+" "+fields.TextAt(port, "port")]; number != nil {
					port["port"] = number
				}
			}
		}
	}
	return policy
}

// listPortNumbers returns the numbers that the workloads of a plan give to the names of ports, by direction and name. A name
// with several numbers has none. The ports of ingress are those of the selected Pods.
func listPortNumbers(policy Object, all []*plan.Object) map[string]any {
	numbers := map[string]any{}
	add := func(direction string, port map[string]any) {
		key := direction + " " + fields.TextAt(port, "name")
		if earlier, isKnown := numbers[key]; isKnown && !object.Equal(earlier, port["containerPort"]) {
			numbers[key] = nil
		} else if port["name"] != nil {
			numbers[key] = port["containerPort"]
		}
	}
	selector := labels.SelectorFromSet(kinds.ReadLabels(fields.MapAt(policy.After, "spec", "podSelector", "matchLabels")))
	for _, o := range all {
		template := kinds.Template(o.Ref, o.Desired.Body)
		isSelected := o.Ref.Namespace == policy.Namespace && selector.Matches(kinds.ReadLabels(fields.MapAt(template, "metadata", "labels")))
		for _, container := range kinds.Containers(fields.MapAt(template, "spec")) {
			for _, port := range fields.MapsAt(container, "ports") {
				add("egress", port)
				if isSelected {
					add("ingress", port)
				}
			}
		}
	}
	return numbers
}
