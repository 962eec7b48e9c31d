package effects

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// findLostAddresses reports the load balancers that give their address back. It needs no request.
func findLostAddresses(_ context.Context, cv *clusterView) (out []finding) {
	isBalancer := func(body map[string]any) bool { return fields.TextAt(body, "spec", "type") == "LoadBalancer" }
	for _, c := range cv.ListChanges() {
		if !c.Is(kinds.Service) || !isBalancer(c.Before) || (c.Op == plan.OpUpdate && isBalancer(c.After)) {
			continue
		}
		for _, entry := range fields.MapsAt(fields.MapAt(c.Before, "status", "loadBalancer"), "ingress") {
			address := cmp.Or(fields.TextAt(entry, "ip"), fields.TextAt(entry, "hostname"))
			// An address that a Service asks for is reserved, so a Service can get it again.
			isReserved := mentions([]any{object.Field(c.Before, "spec", "loadBalancerIP"), listAddressRequests(c.Before)}, address)
			out = append(out, warn(c.Ref, "gives back its address %s", address).noteIf(isReserved))
		}
	}
	return out
}

// listAddressRequests returns the annotations with which MetalLB, kube-vip, Cilium and Azure take an address.
func listAddressRequests(service map[string]any) (values []any) {
	for key, value := range fields.MapAt(service, "metadata", "annotations") {
		addressKeys := []string{"loadbalancerips", "ips", "lb-ipam-ips", "azure-load-balancer-ipv4"}
		if slices.Contains(addressKeys, strings.ToLower(path.Base(key))) {
			values = append(values, value)
		}
	}
	return values
}
