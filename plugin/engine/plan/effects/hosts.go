package effects

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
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
	isOfPreview := func(r view.Route) bool {
		body, _ := cv.FindAfter(ctx, r.Owner) // the list has it
		return cv.isOfPreview(ctx, r.Owner, body)
	}
	later := slices.Concat(others, slice.Reject(live.FindServing(h.Host), isOfPreview))
	if describeHostLoss(h, later) == "" {
		return nil
	}
	loss := describeHostLoss(h, append(later, cv.findOtherServers(ctx, h)...))
	if loss == "" {
		return nil
	}
	goesWhole := len(others) == 0 && len(slice.Reject(services, cv.Deletes)) == 0
	return []finding{warn(h.Owner, "%s", loss).noteIf(goesWhole)}
}

// findOtherServers returns the live rules for a host in the Ingresses and accepted routes of all kinds and namespaces.
// Without the permission for all namespaces, it searches that of the host. Unreadable ones don't count.
func (cv *clusterView) findOtherServers(ctx context.Context, h view.Route) (found []view.Route) {
	optional := cv.Fork()
	lists := cluster.Map(links.ListKindsWithBackends(), func(kind schema.GroupKind) view.Bodies {
		all, err := optional.ListBefore(ctx, kind, "")
		if err != nil {
			all, _ = optional.ListBefore(ctx, kind, h.Owner.Namespace)
		}
		return all
	})
	for _, all := range lists {
		for ref, body := range all {
			var own view.Routes
			own.Add(ref, body)
			serving := own.FindServing(h.Host)
			if len(serving) > 0 && cv.FindPlanned(ref) == nil && isAccepted(ref, body) && !cv.isOfPreview(ctx, ref, body) {
				found = append(found, serving...)
			}
		}
	}
	return found
}

// isAccepted reports whether a Gateway has accepted a route. An Ingress needs no such consent.
func isAccepted(ref object.Ref, body map[string]any) bool {
	if fields.TextAt(body, "metadata", "deletionTimestamp") != "" {
		return false
	}
	return ref.Kind == "Ingress" || slices.ContainsFunc(fields.MapsAt(fields.MapAt(body, "status"), "parents"), func(parent map[string]any) bool {
		return slices.ContainsFunc(fields.MapsAt(parent, "conditions"), func(c map[string]any) bool {
			return c["type"] == "Accepted" && c["status"] == "True"
		})
	})
}

// isOfPreview reports whether an object outside the plan belongs to a preview, which ends soon.
func (cv *clusterView) isOfPreview(ctx context.Context, ref object.Ref, body map[string]any) bool {
	applySet := fields.TextAt(body, "metadata", "labels", state.PartOfLabel)
	return applySet != "" && cv.FindPlanned(ref) == nil && cv.isPreviewSet != nil && cv.isPreviewSet(ctx, applySet)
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
