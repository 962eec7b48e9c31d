package effects

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// staysForHandover reports whether a Pod runs until new ones are ready.
func staysForHandover(b view.Backend) bool {
	c := b.Source
	switch {
	case c == nil:
		return true
	case c.Op == plan.OpDelete:
		return !c.Handover.StopsFirst()
	default:
		return !c.EndsAllPods() || !stopsAllPodsFirst(c)
	}
}

// findEarlyMoves reports the Ingresses and routes that send requests to a Service before it has a ready Pod.
func findEarlyMoves(_ context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if c.Handover.ReadErr != nil {
			out = append(out, notChecked(c.Ref, "lost endpoints", c.Handover.ReadErr))
		}
		for _, service := range c.Handover.Unserved {
			if service != c.Ref && !c.Handover.AwaitsPodsOf(service) {
				out = append(out, warn(c.Ref, "moves its traffic to Service %s, which has no ready Pod yet%s",
					service.Name, explainEarlyMove(c)))
			}
		}
	}
	return out
}

// explainEarlyMove ends a message with the reason why a change, which may be nil, doesn't wait for new Pods.
func explainEarlyMove(c *view.Change) string {
	if c == nil || c.Handover.WhyUnawaited == "" {
		return ""
	}
	return ". It changes first, because " + c.Handover.WhyUnawaited
}

// movedPort is a port of a Service that gets another number as its target.
type movedPort struct{ port, from, to string }

func movesPorts(c *view.Change) bool {
	return c.Is(kinds.Service) && len(listMovedPorts(c.Before, c.After)) > 0
}

func listMovedPorts(before, after map[string]any) (moved []movedPort) {
	readTarget := func(port map[string]any) string { return fmt.Sprint(cmp.Or(port["targetPort"], port["port"])) }
	former := fields.MapsAt(fields.MapAt(before, "spec"), "ports")
	for _, port := range fields.MapsAt(fields.MapAt(after, "spec"), "ports") {
		i := slices.IndexFunc(former, func(old map[string]any) bool { return object.Equal(old["port"], port["port"]) })
		if i < 0 {
			i = slices.IndexFunc(former, func(old map[string]any) bool { return old["name"] == port["name"] })
		}
		to := readTarget(port)
		if i >= 0 && links.IsNumber(to) && to != readTarget(former[i]) {
			moved = append(moved, movedPort{fmt.Sprint(port["port"]), readTarget(former[i]), to})
		}
	}
	return moved
}

// describeMovedPorts names the ports whose new target number only the Pods after the rollout listen on.
func describeMovedPorts(before, after map[string]any, first, last []view.Backend) string {
	var lost []string
	for _, m := range listMovedPorts(before, after) {
		onlyHasOld := func(b view.Backend) bool {
			return (b.Ports.Has(m.from) || links.MayListenOn(b.Spec, m.from)) &&
				!b.Ports.Has(m.to) &&
				!links.NamesPort(b.Spec, m.to)
		}
		isNew := func(b view.Backend) bool {
			return b.Source != nil && b.Source.StartsPods() && (b.Ports.Has(m.to) || links.MayListenOn(b.Spec, m.to))
		}
		if slices.ContainsFunc(first, onlyHasOld) && slices.ContainsFunc(last, isNew) {
			lost = append(lost, fmt.Sprintf("port %s (%s → %s)", m.port, m.from, m.to))
		}
	}
	if len(lost) == 0 {
		return ""
	}
	return "loses requests to " + wording.List(lost, maxNames) + " until the old Pods are gone: they don't listen on the new number. A named port avoids that"
}
