package apply

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// findFormerServer returns a deleted Ingress, Gateway or route that serves a host of a Gateway. The result may be nil.
func findFormerServer(p *plan.Plan, gateway *plan.Object) *plan.Object {
	hosts := listGatewayHosts(p, gateway)
	for _, old := range p.Objects {
		if old.Op != plan.OpDelete || isAttached(old.Ref, old.Live, gateway.Ref) {
			continue
		}
		for _, served := range listHosts(old.Ref, old.Live) {
			if slices.ContainsFunc(hosts, func(host string) bool { return coversHost(host, served) || coversHost(served, host) }) {
				return old
			}
		}
	}
	return nil
}

// listGatewayHosts returns the hosts of a Gateway's listeners. Its routes in the plan narrow a listener for all hosts.
func listGatewayHosts(p *plan.Plan, gateway *plan.Object) []string {
	own := listHosts(gateway.Ref, gateway.Desired.Body)
	var routed []string
	for _, o := range p.Objects {
		if isAttached(o.Ref, o.Desired.Body, gateway.Ref) {
			routed = append(routed, listHosts(o.Ref, o.Desired.Body)...)
		}
	}
	if len(routed) == 0 || !slices.Contains(own, links.AnyHost) {
		return own
	}
	return append(routed, slice.Reject(own, func(host string) bool { return host == links.AnyHost })...)
}

func isAttached(ref object.Ref, body map[string]any, gateway object.Ref) bool {
	return slices.ContainsFunc(links.Find(ref, body), func(l links.Link) bool { return l.Target == gateway })
}

// listHosts returns the hosts of an Ingress, a route or a Gateway.
func listHosts(ref object.Ref, body map[string]any) []string {
	hosts := slices.Collect(maps.Keys(links.ListBackends(ref, body)))
	for _, listener := range fields.MapsAt(fields.MapAt(body, "spec"), "listeners") {
		hosts = append(hosts, cmp.Or(fields.TextAt(listener, "hostname"), links.AnyHost))
	}
	return hosts
}

func coversHost(pattern, host string) bool {
	domain, isWildcard := strings.CutPrefix(pattern, "*")
	return pattern == links.AnyHost || pattern == host || (isWildcard && strings.HasSuffix(host, domain))
}
