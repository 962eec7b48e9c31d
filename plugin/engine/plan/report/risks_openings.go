package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// allowListKey matches the annotations in which controllers of Ingresses and load balancers take allowed addresses.
var allowListKey = regexp.MustCompile(`(?i)(source-ranges?|inbound-cidrs)$`)

// listOpenings returns the lists of allowed peers or addresses that now admit everybody.
func (o Object) listOpenings() (risks []risk) {
	if o.isNetworkPolicy() {
		before := o.completePolicy(o.Before)
		after := o.completePolicy(o.After)
		return slices.Concat(
			listOpenedPorts(before, after, "Ingress", "from", "now admits everybody on %s"),
			listOpenedPorts(before, after, "Egress", "to", "now allows any destination on %s"))
	}
	isOpened := func(keys ...string) bool {
		return !admitsAll(object.Field(o.Before, keys...)) && admitsAll(object.Field(o.After, keys...))
	}
	isPublic := o.Kind != "Service" || fields.TextAt(o.After, "spec", "type") == "LoadBalancer"
	isAnyOpened := isOpened("spec", "loadBalancerSourceRanges")
	for key := range fields.MapAt(o.Before, "metadata", "annotations") {
		isDenyList := strings.Contains(key, "deny") || strings.Contains(key, "black")
		isAnyOpened = isAnyOpened || (allowListKey.MatchString(key) && !isDenyList && isOpened("metadata", "annotations", key) && !hasAllowList(o.After))
	}
	if isPublic && isAnyOpened {
		return []risk{{kind: plan.RiskOpened, format: "now admits every address"}}
	}
	return nil
}

// hasAllowList reports whether an annotation still limits the addresses, for example under a new name.
func hasAllowList(body map[string]any) bool {
	for key, value := range fields.MapAt(body, "metadata", "annotations") {
		if allowListKey.MatchString(key) && !admitsAll(value) {
			return true
		}
	}
	return !admitsAll(object.Field(body, "spec", "loadBalancerSourceRanges"))
}

// admitsAll takes a list of address ranges, or a text with commas. No range means no limit.
func admitsAll(ranges any) bool {
	words := strings.FieldsFunc(fmt.Sprint(ranges), func(r rune) bool { return strings.ContainsRune("[], \n", r) })
	return ranges == nil || len(words) == 0 || slices.ContainsFunc(words, isEveryAddress)
}

func isEveryAddress(cidr string) bool { return cidr == "0.0.0.0/0" || cidr == "::/0" }

const allPorts = "all ports"

func listOpenedPorts(before, after map[string]any, direction, peersKey, format string) (risks []risk) {
	earlier := listOpenPorts(before, direction, peersKey)
	for _, port := range listOpenPorts(after, direction, peersKey) {
		if !slices.Contains(earlier, port) && !slices.Contains(earlier, allPorts) {
			risks = append(risks, risk{plan.RiskOpened, format, port})
		}
	}
	return risks
}

// listOpenPorts returns the ports that a completed NetworkPolicy allows for all peers. No rule admits nobody, but a rule without
// peers admits everybody. So does a direction that the policy doesn't restrict.
func listOpenPorts(policy map[string]any, direction, peersKey string) (ports []string) {
	spec := fields.MapAt(policy, "spec")
	rules := fields.MapsAt(spec, strings.ToLower(direction))
	if !slices.Contains(asList(spec["policyTypes"]), any(direction)) {
		return []string{allPorts}
	}
	isEverybody := func(peer map[string]any) bool {
		return isEveryAddress(fields.TextAt(peer, "ipBlock", "cidr")) && len(asList(object.Field(peer, "ipBlock", "except"))) == 0
	}
	for _, rule := range rules {
		peers := fields.MapsAt(rule, peersKey)
		if len(peers) > 0 && !slices.ContainsFunc(peers, isEverybody) {
			continue
		}
		if len(asList(rule["ports"])) == 0 {
			ports = append(ports, allPorts)
		}
		for _, port := range fields.MapsAt(rule, "ports") {
			ports = append(ports, describePort(port))
		}
	}
	return ports
}

func describePort(port map[string]any) string {
	protocol := fields.TextAt(port, "protocol")
	if port["port"] == nil {
		return "all ports of " + protocol
	}
	text := fmt.Sprint("port ", port["port"])
	if port["endPort"] != nil {
		text += fmt.Sprint("-", port["endPort"])
	}
	return strings.TrimSuffix(text+"/"+protocol, "/TCP")
}
