package handover

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// route is a rule with its Ingress or route.
type route struct {
	links.Rule
	owner object.Ref
}

// place is a host and a path. Rules without a host only meet within a scope.
type place struct{ scope, host, path string }

func newPlace(r route) place {
	p := place{host: r.Host, path: r.Prefix()}
	if r.Host == links.AnyHost {
		p.scope = r.owner.Kind + " " + r.owner.Namespace + " " + r.Parents
	}
	return p
}

// routeTable says who serves each host and path.
type routeTable map[place][]route

func (t routeTable) add(ref object.Ref, body map[string]any) {
	for _, r := range listRoutes(ref, body) {
		t[newPlace(r)] = append(t[newPlace(r)], r)
	}
}

func listRoutes(ref object.Ref, body map[string]any) (all []route) {
	if !links.HasBackends(ref.GroupKind()) {
		return nil
	}
	for _, rule := range links.ListRules(ref, body) {
		all = append(all, route{rule, ref})
	}
	return all
}

// findServers returns the routes that get the requests of a rule. The most specific host and path win.
func (t routeTable) findServers(r route) []route {
	wanted := newPlace(r)
	for _, host := range []string{wanted.host, links.ToWildcard(wanted.host)} {
		at := place{scope: wanted.scope, host: host, path: wanted.path}
		found := t[at]
		for len(found) == 0 && at.path != "" {
			at.path = at.path[:max(strings.LastIndex(at.path, "/"), 0)]
			found = slice.Reject(t[at], func(other route) bool { return other.IsExact })
		}
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// findOwn returns the routes in which the owner of a rule has the same match.
func (t routeTable) findOwn(r route) []route {
	return slice.Filter(t[newPlace(r)], func(other route) bool {
		return other.owner == r.owner && other.Path == r.Path && other.Condition == r.Condition
	})
}

func listBackends(routes []route) (all []object.Ref) {
	for _, r := range routes {
		all = append(all, r.Backends...)
	}
	return all
}

// indexRoutes returns the tables before and after the run. Departing objects are only in the first one.
func (s *search) indexRoutes() (before, after routeTable) {
	before = routeTable{}
	after = routeTable{}
	for _, u := range s.OtherRoutes {
		before.add(object.RefOf(u.Object), u.Object)
		after.add(object.RefOf(u.Object), u.Object)
	}
	for _, d := range s.Staying {
		before.add(d.Ref, d.Live)
	}
	for _, o := range s.plan.Omitted {
		before.add(o.Ref, o.ReadCurrent())
		after.add(o.Ref, o.ReadCurrent())
	}
	for _, o := range s.plan.Objects {
		if links.HasBackends(o.Ref.GroupKind()) {
			before.add(o.Ref, o.ReadCurrent())
			after.add(o.Ref, readResult(o))
		}
	}
	return before, after
}

// findRouteMoves returns the moves of the hosts and paths that an Ingress or a route takes, redirects or gives up.
func (s *search) findRouteMoves(ctx context.Context, o *plan.Object) (moves []move, _ error) {
	before, after := s.routes()
	for _, r := range listRoutes(o.Ref, o.PredictResult()) {
		kept := sets.New(listBackends(before.findOwn(r))...)
		found, err := s.findMoves(ctx, listBackends(before.findServers(r)), slice.Reject(r.Backends, kept.Has)...)
		if err != nil {
			return nil, err
		}
		moves = append(moves, found...)
	}
	for _, r := range listRoutes(o.Ref, o.Live) {
		if len(after.findOwn(r)) > 0 {
			continue
		}
		heirs := after.findServers(r)
		for _, heir := range heirs {
			if heir.owner != o.Ref && len(before.findOwn(heir)) == 0 && !o.Handover.IsGiver {
				addWait(o, plan.Wait{For: heir.owner, Until: plan.UntilWritten, Purpose: plan.ForAddress})
			}
		}
		found, err := s.findMoves(ctx, r.Backends, slice.Reject(listBackends(heirs), sets.New(r.Backends...).Has)...)
		if err != nil {
			return nil, err
		}
		moves = append(moves, found...)
	}
	return moves, nil
}
