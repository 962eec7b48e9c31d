package effects

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// findLostHosts reports the hosts that lose their last rule, their class or their certificate.
func findLostHosts(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if c.Before == nil || !links.HasBackends(c.Ref.GroupKind()) {
			continue
		}
		var before, after view.Routes
		before.Add(c.Ref, c.Before)
		after.Add(c.Ref, c.After)
		for _, host := range before.ListHosts() {
			if host != links.AnyHost {
				out = append(out, cv.checkHost(ctx, before.FindNaming(host), after.FindNaming(links.AnyHost))...)
			}
		}
	}
	return out
}

// checkHost gets the old rules of one object for one host, and its new rules for all hosts.
func (cv *clusterView) checkHost(ctx context.Context, old, defaults []view.Route) []finding {
	h := old[0]
	services := view.ListTargets(old)
	others := slices.Concat(defaults, cv.PredictPlannedRoutes().FindServing(h.Host))
	if describeHostLoss(h, others) == "" || !cv.hasBackend(ctx, services) {
		return nil
	}
	live, err := cv.PredictRoutes(ctx, h.Owner.GroupKind(), h.Owner.Namespace)
	if err != nil && !cv.comparesFiles {
		return []finding{notChecked(h.Owner, "lost hosts", err)}
	}
	loss := describeHostLoss(h, slices.Concat(others, live.FindServing(h.Host)))
	if loss == "" {
		return nil
	}
	goesWhole := len(others) == 0 && len(slice.Reject(services, cv.Deletes)) == 0
	return []finding{warn(h.Owner, "%s", loss).noteIf(goesWhole)}
}

// hasBackend reports whether a Service of a host exists. An unreadable one counts.
func (cv *clusterView) hasBackend(ctx context.Context, services []object.Ref) bool {
	return slices.ContainsFunc(services, func(ref object.Ref) bool {
		service, err := cv.FindBefore(ctx, ref)
		return service != nil || err != nil
	})
}

// describeHostLoss compares a host with all objects that will serve it, and returns "" if nothing is lost. An
// object of another kind has its class and certificate elsewhere.
func describeHostLoss(h view.Route, later []view.Route) string {
	keepsClass := func(other view.Route) bool {
		return other.Owner.Kind != h.Owner.Kind || overlap(other.Classes, h.Classes)
	}
	keepsCertificate := func(other view.Route) bool { return other.Owner.Kind != h.Owner.Kind || other.HasCertificate }
	switch {
	case len(later) == 0:
		return "no longer serves " + h.Host + ": it had the last rule for that host"
	case len(h.Classes) > 0 && !slices.ContainsFunc(later, keepsClass):
		noun := "parent"
		if h.Owner.Kind == "Ingress" {
			noun = "class"
		}
		return fmt.Sprintf("no longer serves %s through the %s %s", h.Host, noun, h.Classes[0])
	case h.HasCertificate && !slices.ContainsFunc(later, keepsCertificate):
		return "no longer has a certificate for " + h.Host
	}
	return ""
}
