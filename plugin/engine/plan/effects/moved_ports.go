package effects

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// containerPort is a port that a Pod declares. Its name may be empty.
type containerPort struct {
	name, protocol string
	number         int
}

func listContainerPorts(pods ...view.Backend) (all []containerPort) {
	for _, pod := range pods {
		for _, container := range kinds.Containers(pod.Spec) {
			for _, port := range fields.MapsAt(container, "ports") {
				all = append(all, containerPort{
					name:     fields.TextAt(port, "name"),
					protocol: readProtocol(port),
					number:   view.ReadInt(port, 0, "containerPort"),
				})
			}
		}
	}
	return all
}

func readProtocol(port map[string]any) string { return cmp.Or(fields.TextAt(port, "protocol"), "TCP") }

// hasNameOrNumber reports whether a text is the name or the number of the port.
func (p containerPort) hasNameOrNumber(port string) bool {
	return port == p.name || port == fmt.Sprint(p.number)
}

func (p containerPort) hasSameNumber(other containerPort) bool {
	return p.number == other.number && p.protocol == other.protocol
}

func (p containerPort) hasSameName(other containerPort) bool {
	return p.name != "" && p.name == other.name
}

// findSuccessors returns the ports that take the place of p. These are the ports with its number, or else those with its
// name, or else all new ones.
func (p containerPort) findSuccessors(before, after []containerPort) []containerPort {
	isNew := func(port containerPort) bool {
		return !slices.ContainsFunc(before, port.hasSameNumber) && !slices.ContainsFunc(before, port.hasSameName)
	}
	for _, matches := range []func(containerPort) bool{p.hasSameNumber, p.hasSameName, isNew} {
		found := slice.Filter(after, matches)
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// allowsSuccessors reports whether a network policy allows the ports that take the place of one that it has allowed.
// before and after are the Pods that the policy selects.
func allowsSuccessors(pair linkPair, before, after []view.Backend) bool {
	rules := listRulesForSamePeers(pair.after)
	isDenied := func(port containerPort) bool { return !slices.ContainsFunc(rules, port.isAllowedBy) }
	for _, pod := range before {
		oldPorts := listContainerPorts(pod)
		i := slices.IndexFunc(oldPorts, func(port containerPort) bool { return port.hasNameOrNumber(pair.before.Port) })
		if i < 0 {
			continue
		}
		successors := oldPorts[i].findSuccessors(oldPorts, listContainerPorts(findNextPods(pod, after)...))
		// The Pod may still listen on a port that it no longer declares. Only a number still allows that port.
		mayStayAllowed := !pair.isEdited && links.IsNumber(pair.after.Port)
		if slices.ContainsFunc(successors, isDenied) || (len(successors) == 0 && !mayStayAllowed) {
			return false
		}
	}
	return true
}

// findNextPods returns the later Pods of the same workload. If it has none, any other Pod may replace it.
func findNextPods(pod view.Backend, after []view.Backend) []view.Backend {
	own := slice.Filter(after, func(next view.Backend) bool { return next.Source == pod.Source })
	if len(own) == 0 {
		return after
	}
	return own
}

// listRulesForSamePeers returns the ingress rules of a policy that admit all peers of the rule with a link.
func listRulesForSamePeers(l links.Link) []map[string]any {
	peers := fields.MapsAt(l.Parent, "from")
	return slice.Filter(fields.MapsAt(fields.MapAt(l.Source(), "spec"), "ingress"), func(rule map[string]any) bool {
		admitted := fields.MapsAt(rule, "from")
		isLeftOut := func(peer map[string]any) bool {
			return !slices.ContainsFunc(admitted, func(other map[string]any) bool { return object.Equal(peer, other) })
		}
		return len(admitted) == 0 || (len(peers) > 0 && !slices.ContainsFunc(peers, isLeftOut))
	})
}

// isAllowedBy reports whether an ingress rule has the port. A rule without ports has all.
func (p containerPort) isAllowedBy(rule map[string]any) bool {
	allowed := fields.MapsAt(rule, "ports")
	return len(allowed) == 0 || slices.ContainsFunc(allowed, func(entry map[string]any) bool {
		isInRange := view.ReadInt(entry, 0, "port") <= p.number && p.number <= view.ReadInt(entry, 0, "endPort")
		hasPort := entry["port"] == nil || p.hasNameOrNumber(fmt.Sprint(entry["port"])) || isInRange
		return hasPort && readProtocol(entry) == p.protocol
	})
}
