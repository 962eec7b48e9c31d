package handover

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// move is traffic that leaves some Pods.
type move struct {
	// from are the ready Pods that get it now.
	from []view.Pod
	// to is the Service that gets it, and service is that Service after the run. It may be nil.
	to      object.Ref
	service map[string]any
	// purpose is plan.ForAddress if only a name suggests the move.
	purpose plan.Purpose
}

// planTraffic lets each write that moves traffic wait for the new target.
func (s *search) planTraffic(ctx context.Context) {
	for _, o := range s.plan.Objects {
		if o.Op.Writes() && !o.IsRemovedFromFiles() {
			o.Handover.ReadErr = s.tolerate(o.Ref.Brief()+" must wait for new Pods", s.addMoves(ctx, o))
		}
	}
	for _, o := range s.plan.Objects {
		s.followSettings(o)
	}
}

func (s *search) addMoves(ctx context.Context, o *plan.Object) error {
	var finders []func(context.Context, *plan.Object) ([]move, error)
	switch {
	case o.Ref.GroupKind() == kinds.Service:
		finders = append(finders, s.findSelectorMove, s.findNodePortMoves)
	case links.HasBackends(o.Ref.GroupKind()):
		finders = append(finders, s.findRouteMoves)
	}
	for _, find := range append(finders, s.findAddressMoves) {
		moves, err := find(ctx, o)
		if err != nil {
			return err
		}
		for _, m := range moves {
			if err := s.addMove(ctx, o, m); err != nil {
				return err
			}
		}
	}
	return nil
}

// findSelectorMove returns a move if a Service stops selecting a ready Pod.
func (s *search) findSelectorMove(ctx context.Context, o *plan.Object) ([]move, error) {
	if o.Live == nil {
		return nil, nil
	}
	after := o.PredictResult()
	old := links.FindSelector(o.Ref, o.Live)
	next := links.FindSelector(o.Ref, after)
	if old == nil || (next != nil && next.String() == old.String()) {
		return nil, nil
	}
	serving, err := s.view.FindSelected(ctx, o.Ref, o.Live, view.Ready)
	if err != nil {
		return nil, err
	}
	lost := slices.DeleteFunc(serving, func(pod view.Pod) bool {
		return next != nil && next.Matches(labels.Set(pod.GetLabels()))
	})
	if len(lost) == 0 {
		return nil, nil
	}
	return []move{{from: lost, to: o.Ref, service: after}}, nil
}

// findMoves returns a move for each target that gets requests which ready Pods of other Services answer now.
func (s *search) findMoves(ctx context.Context, sources []object.Ref, targets ...object.Ref) (moves []move, err error) {
	for _, to := range targets {
		m := move{to: to}
		m.from, err = s.findServing(ctx, slice.Filter(sources, func(ref object.Ref) bool { return ref != to }))
		if err != nil {
			return nil, err
		}
		if len(m.from) == 0 {
			continue
		}
		m.service, err = s.findResult(ctx, to)
		if err != nil {
			return nil, err
		}
		moves = append(moves, m)
	}
	return moves, nil
}

// findServing returns the ready Pods behind live Services.
func (s *search) findServing(ctx context.Context, services []object.Ref) (all []view.Pod, _ error) {
	for _, ref := range slices.Compact(slices.SortedFunc(slices.Values(services), object.CompareRefs)) {
		live, err := s.view.FindLive(ctx, ref)
		if err != nil {
			return nil, err
		}
		ready, err := s.view.FindSelected(ctx, ref, live, view.Ready)
		if err != nil {
			return nil, err
		}
		all = append(all, ready...)
	}
	return all, nil
}

// addMove adds the waits of one move to the object that makes it.
func (s *search) addMove(ctx context.Context, o *plan.Object, m move) error {
	ready, err := s.view.FindSelected(ctx, m.to, m.service, view.Ready)
	if err != nil {
		return err
	}
	h := &o.Handover
	selector := links.FindSelector(m.to, m.service)
	h.MovesTraffic = true
	h.Lags = !s.NoWait
	isUnserved := selector != nil && len(ready) == 0
	if isUnserved && m.purpose == plan.ForTraffic && !slices.Contains(h.Unserved, m.to) {
		h.Unserved = append(h.Unserved, m.to)
	}
	service := s.desired[m.to]
	if service != nil && service != o && service.Op != plan.OpNone {
		addWait(o, plan.Wait{For: m.to, Until: plan.UntilWritten, Purpose: m.purpose})
	}
	backends := s.selectStarting(m.to.Namespace, selector)
	why := s.explainTrafficFirst(o, m, backends)
	if why != "" {
		h.WhyUnawaited = why
		return nil
	}
	for _, workload := range backends {
		wait := plan.Wait{For: workload.Ref, Until: plan.UntilReady, Service: m.to, Purpose: m.purpose}
		switch {
		case s.NoWait || workload.Strategy.NoWait:
			wait.Until = plan.UntilWritten
			h.WhyUnawaited = "the run doesn't wait for " + workload.Ref.Brief()
		case slices.ContainsFunc(m.from, func(pod view.Pod) bool { return pod.Owner == workload.Ref }):
			wait.Until = plan.UntilHalfway
		}
		addWait(o, wait)
	}
	return nil
}

// addWait keeps the purpose of an equal wait that the object already has for its traffic.
func addWait(o *plan.Object, w plan.Wait) {
	forTraffic := w
	forTraffic.Purpose = plan.ForTraffic
	if !slices.Contains(o.Handover.Waits, w) && !slices.Contains(o.Handover.Waits, forTraffic) {
		o.Handover.Waits = append(o.Handover.Waits, w)
	}
}

// selectStarting returns the workloads whose new Pods a selector, which may be nil, matches.
func (s *search) selectStarting(namespace string, selector labels.Selector) []*plan.Object {
	index := s.starting()[namespace]
	if index == nil || selector == nil {
		return nil
	}
	return index.Find(selector)
}

func indexStarting(p *plan.Plan) map[string]*kinds.LabelIndex[*plan.Object] {
	index := map[string]*kinds.LabelIndex[*plan.Object]{}
	for _, o := range p.Objects {
		if !startsPods(o) || o.Strategy.FailureIgnored {
			continue
		}
		if index[o.Ref.Namespace] == nil {
			index[o.Ref.Namespace] = &kinds.LabelIndex[*plan.Object]{}
		}
		index[o.Ref.Namespace].Add(kinds.ReadPodLabels(o.Ref, readResult(o)), o)
	}
	return index
}

// startsPods reports whether the run gives a workload new Pods. It also counts if an earlier run ended while it
// waited for them, or if the workload can't be written: the traffic must then stay.
func startsPods(o *plan.Object) bool {
	isLasting := kinds.IsWorkload(o.Ref) && !kinds.FindWorkload(o.Ref.GroupKind()).Ends
	if !isLasting || o.IsRemovedFromFiles() || kinds.CountReplicas(readResult(o)) == 0 {
		return false
	}
	switch o.Op {
	case plan.OpCreate, plan.OpReplace, plan.OpRefuse, plan.OpBlocked, plan.OpError:
		return true
	default:
		return o.Past.Awaited || (o.Op == plan.OpUpdate && (o.RestartsPods() || kinds.CountReplicas(o.Live) == 0))
	}
}
