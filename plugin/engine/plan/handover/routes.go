package handover

import (
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// indexRoutes returns the tables before and after the run. Departing objects are only in the first one.
func (s *search) indexRoutes() (before, after *view.Routes) {
	before = &view.Routes{}
	after = &view.Routes{}
	for _, u := range s.OtherRoutes {
		before.Add(object.RefOf(u.Object), u.Object)
		after.Add(object.RefOf(u.Object), u.Object)
	}
	for _, d := range s.Staying {
		before.Add(d.Ref, d.Live)
	}
	for _, o := range s.plan.Omitted {
		before.Add(o.Ref, o.ReadCurrent())
		after.Add(o.Ref, o.ReadCurrent())
	}
	for _, o := range s.plan.Objects {
		if links.HasBackends(o.Ref.GroupKind()) {
			before.Add(o.Ref, o.ReadCurrent())
			after.Add(o.Ref, readResult(o))
		}
	}
	return before, after
}

// findRouteMoves returns the moves of the hosts and paths that an Ingress or a route takes, redirects or gives up.
func (s *search) findRouteMoves(ctx context.Context, o *plan.Object) (moves []move, _ error) {
	before, after := s.routes()
	for _, r := range view.ListRoutes(o.Ref, o.PredictResult()) {
		kept := sets.New(view.ListTargets(before.FindOwn(r))...)
		found, err := s.findMoves(ctx, view.ListTargets(before.FindServers(r)), slice.Reject(r.Backends, kept.Has)...)
		if err != nil {
			return nil, err
		}
		moves = append(moves, found...)
	}
	for _, r := range view.ListRoutes(o.Ref, o.Live) {
		if len(after.FindOwn(r)) > 0 {
			continue
		}
		heirs := after.FindServers(r)
		for _, heir := range heirs {
			if heir.Owner != o.Ref && len(before.FindOwn(heir)) == 0 && !o.Handover.IsCurrentHolder {
				addWait(o, plan.Wait{For: heir.Owner, Until: plan.UntilWritten, Purpose: plan.ForAddress})
			}
		}
		found, err := s.findMoves(ctx, r.Backends, slice.Reject(view.ListTargets(heirs), sets.New(r.Backends...).Has)...)
		if err != nil {
			return nil, err
		}
		moves = append(moves, found...)
	}
	return moves, nil
}
