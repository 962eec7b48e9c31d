package report

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// addNeighbourFacts gives routes and NetworkPolicies what their risks must know about the other objects of a plan.
func (r *Plan) addNeighbourFacts(p *plan.Plan) {
	all := slices.Concat(p.Objects, p.Omitted)
	served := sets.New(links.AnyHost)
	for _, o := range all {
		if links.HasBackends(o.Ref.GroupKind()) {
			served.Insert(slices.Collect(maps.Keys(links.ListBackends(o.Ref, o.Live)))...)
		}
	}
	for i, o := range r.Objects {
		switch {
		case o.After == nil:
		case links.HasBackends(o.ref().GroupKind()):
			before := links.ListBackends(o.ref(), o.Before) // a masked host equals no live one
			r.Objects[i].newHosts = slice.Reject(slices.Sorted(maps.Keys(links.ListBackends(o.ref(), o.After))), func(host string) bool {
				return host == "" || served.Has(host) || before[host] != nil
			})
		case o.isNetworkPolicy() && o.Before != nil:
			r.Objects[i].portNumbers = listPortNumbers(o, all)
		}
	}
}

func (o Object) listNewHosts() (risks []risk) {
	for _, host := range o.newHosts {
		risks = append(risks, risk{plan.RiskExposure, "serves the new host %s", host})
	}
	return risks
}

func (o Object) findNewServiceType() []risk {
	read := func(service map[string]any) string {
		return cmp.Or(fields.TextAt(service, "spec", "type"), "ClusterIP")
	}
	if o.ref().GroupKind() != kinds.Service || read(o.Before) == read(o.After) {
		return nil
	}
	return []risk{{plan.RiskExposure, "changes its type from %s", read(o.Before) + " to " + read(o.After)}}
}
