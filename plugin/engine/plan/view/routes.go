package view

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Route is a rule with its Ingress or route.
type Route struct {
	links.Rule
	Owner object.Ref
	// Classes has the class of an Ingress, or the parents of a route.
	Classes        []string
	HasCertificate bool
}

// ListRoutes returns the rules of an object of any kind. body may be nil.
func ListRoutes(ref object.Ref, body map[string]any) (all []Route) {
	if !links.HasBackends(ref.GroupKind()) {
		return nil
	}
	classes := listClasses(body)
	for _, rule := range links.ListRules(ref, body) {
		all = append(all, Route{Rule: rule, Owner: ref, Classes: classes, HasCertificate: hasCertificate(body, rule.Host)})
	}
	return all
}

func listClasses(body map[string]any) (classes []string) {
	annotated := fields.TextAt(body, "metadata", "annotations", "kubernetes.io/ingress.class")
	class := cmp.Or(fields.TextAt(body, "spec", "ingressClassName"), annotated)
	if class != "" {
		classes = []string{class}
	}
	for _, parent := range fields.MapsAt(fields.MapAt(body, "spec"), "parentRefs") {
		classes = append(classes, fields.TextAt(parent, "name"))
	}
	return classes
}

func hasCertificate(ingress map[string]any, host string) bool {
	return slices.ContainsFunc(fields.MapsAt(fields.MapAt(ingress, "spec"), "tls"), func(entry map[string]any) bool {
		names, _ := entry["hosts"].([]any)
		return len(names) == 0 || slices.Contains(names, any(host)) || slices.Contains(names, any(links.ToWildcard(host)))
	})
}

// place is a host and a path. Rules without a host only meet within a scope.
type place struct{ scope, host, path string }

func newPlace(r Route) place {
	p := place{host: r.Host, path: r.Prefix()}
	if r.Host == links.AnyHost {
		p.scope = r.Owner.Kind + " " + r.Owner.Namespace + " " + r.Parents
	}
	return p
}

// Routes says who serves each host and path. The zero value is empty.
type Routes struct {
	byPlace map[place][]Route
	// byHost has only the rules with a backend.
	byHost map[string][]Route
}

// Add adds the rules of an object.
func (t *Routes) Add(ref object.Ref, body map[string]any) {
	if t.byPlace == nil {
		t.byPlace = map[place][]Route{}
		t.byHost = map[string][]Route{}
	}
	for _, r := range ListRoutes(ref, body) {
		t.byPlace[newPlace(r)] = append(t.byPlace[newPlace(r)], r)
		if len(r.Backends) > 0 {
			t.byHost[r.Host] = append(t.byHost[r.Host], r)
		}
	}
}

// ListHosts returns the hosts that have a backend, sorted.
func (t *Routes) ListHosts() []string { return slices.Sorted(maps.Keys(t.byHost)) }

// FindNaming returns the rules that name exactly this host, and have a backend.
func (t *Routes) FindNaming(host string) []Route { return t.byHost[host] }

// FindServing is FindNaming with the rules for the wildcard of the host.
func (t *Routes) FindServing(host string) []Route {
	return slices.Concat(t.byHost[host], t.byHost[links.ToWildcard(host)])
}

// FindServers returns the routes that get the requests of a rule. The most specific host and path win.
func (t *Routes) FindServers(r Route) []Route {
	wanted := newPlace(r)
	for _, host := range []string{wanted.host, links.ToWildcard(wanted.host)} {
		at := place{scope: wanted.scope, host: host, path: wanted.path}
		found := t.byPlace[at]
		for len(found) == 0 && at.path != "" {
			at.path = at.path[:max(strings.LastIndex(at.path, "/"), 0)]
			found = slice.Reject(t.byPlace[at], func(other Route) bool { return other.IsExact })
		}
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// FindOwn returns the routes in which the owner of a rule has the same match.
func (t *Routes) FindOwn(r Route) []Route {
	return slice.Filter(t.byPlace[newPlace(r)], func(other Route) bool {
		return other.Owner == r.Owner && other.Path == r.Path && other.Condition == r.Condition
	})
}

// ListTargets returns the Services of routes.
func ListTargets(routes []Route) (all []object.Ref) {
	for _, r := range routes {
		all = append(all, r.Backends...)
	}
	return all
}

// PredictPlannedRoutes returns what the objects of the plan will serve. It sends no request.
func (v *View) PredictPlannedRoutes() *Routes { return v.plannedRoutes() }

func (v *View) indexPlannedRoutes() *Routes {
	routes := &Routes{}
	for ref := range v.planned() {
		body := v.FindKnown(ref)
		if c := v.FindChange(ref); c != nil {
			body = c.After
		}
		routes.Add(ref, body)
	}
	return routes
}

// PredictRoutes returns what all objects of one kind and namespace will serve.
func (v *View) PredictRoutes(ctx context.Context, kind schema.GroupKind, namespace string) (*Routes, error) {
	routes, err := v.routes.Get(links.Scope{Kind: kind, Namespace: namespace}, func() (*Routes, error) {
		all, err := v.ListAfter(ctx, kind, namespace)
		routes := &Routes{}
		for ref, body := range all {
			routes.Add(ref, body)
		}
		return routes, err
	})
	v.noteGap(err)
	return routes, err
}
