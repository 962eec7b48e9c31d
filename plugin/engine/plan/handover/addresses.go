package handover

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Any object may have the address of a Service: an unknown kind of route, a client, or the settings of a client.

// findAddressMoves returns the moves of an update that replaces the name of a departing Service by that of a new one.
func (s *search) findAddressMoves(ctx context.Context, o *plan.Object) ([]move, error) {
	if o.Op != plan.OpUpdate || !s.hasDepartingService {
		return nil, nil
	}
	before := links.CountServices(o.Ref.Namespace, links.ListAddressTexts(o.Ref, o.Live, s.findCurrent))
	after := links.CountServices(o.Ref.Namespace, links.ListAddressTexts(o.Ref, o.PredictResult(), s.findDesired))
	var dropped, added []object.Ref
	for ref, count := range before {
		if count > after[ref] && s.departing[ref] != nil {
			dropped = append(dropped, ref)
		}
	}
	for _, ref := range slices.SortedFunc(maps.Keys(after), object.CompareRefs) {
		if after[ref] > before[ref] && s.isNewTarget(ref, o) {
			added = append(added, ref)
		}
	}
	moves, err := s.findMoves(ctx, dropped, added...)
	for i := range moves {
		moves[i].purpose = plan.ForAddress
	}
	return moves, err
}

// isNewTarget reports whether the run creates a Service or starts its Pods, and these Pods don't need the client.
func (s *search) isNewTarget(service object.Ref, client *plan.Object) bool {
	backends := s.selectStarting(service.Namespace, links.FindSelector(service, s.findDesired(service)))
	provided := sets.New(client.Ref)
	if !kinds.IsBuiltIn(client.Ref.Group) { // such as the Secret of a certificate
		provided.Insert(links.ListMentions(client.Ref, client.Desired.Body)...)
	}
	for _, workload := range backends {
		needs := links.ListTargets(workload.Ref, workload.Desired.Body, func(links.Link) bool { return true })
		if workload == client || provided.HasAny(needs...) {
			return false
		}
	}
	return len(backends) > 0 || s.isCreated(service)
}

// followSettings lets a workload wait for its settings if those wait for an address. An optional reference has no order otherwise.
func (s *search) followSettings(o *plan.Object) {
	if !s.hasDepartingService || !kinds.IsWorkload(o.Ref) || !o.Op.Writes() {
		return
	}
	for _, l := range links.Find(o.Ref, o.Desired.Body) {
		settings := s.desired[l.Target]
		if l.IsContent() && settings != nil && settings.Handover.HasWait(plan.ForAddress) {
			addWait(o, plan.Wait{For: l.Target, Until: plan.UntilWritten, Purpose: plan.ForAddress})
		}
	}
}

// findCurrent returns an object of the run as it is now, or nil.
func (s *search) findCurrent(ref object.Ref) map[string]any {
	switch {
	case s.departing[ref] != nil:
		return s.departing[ref].Live
	case s.desired[ref] != nil:
		return s.desired[ref].ReadCurrent()
	}
	return nil
}

// findDesired returns an object of the files, or nil.
func (s *search) findDesired(ref object.Ref) map[string]any {
	if s.desired[ref] == nil {
		return nil
	}
	return s.desired[ref].Desired.Body
}
