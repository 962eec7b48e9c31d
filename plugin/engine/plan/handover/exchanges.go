package handover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Exchange is an exclusive value, such as a host, that moves between two objects.
type Exchange struct {
	Giver object.Ref
	Taker *plan.Object
	// Value is a text such as "the node port 30080".
	Value string
	// WhyUnrestorable is the unmasked message of a policy that refuses to recreate the giver. It may be empty.
	WhyUnrestorable string
	// NeedsLiveEdits is set if a policy accepts the live giver, but not the recorded one, which a restoration writes.
	NeedsLiveEdits bool
}

// planExchanges puts each giver directly before its taker. If one of them isn't written, the other one is refused.
func (s *search) planExchanges(ctx context.Context) error {
	for _, x := range slices.Concat(s.Exchanges, s.PossibleExchanges) {
		if err := s.checkLoss(ctx, x); err != nil {
			return err
		}
	}
	for _, x := range s.Exchanges {
		if s.isWritten(x.Taker) {
			s.refuseIfGiverStays(x)
		}
		s.refuseIfUnrestorable(x)
		if err := s.refuseIfQuotaLags(ctx, x); err != nil {
			return err
		}
	}
	s.holdPartners()
	s.linkGivers()
	s.linkPossibleGivers()
	return nil
}

// holdPartners refuses the givers whose takers aren't written, and the takers whose givers aren't.
func (s *search) holdPartners() {
	for again := true; again; { // an object may be part of several exchanges
		again = false
		for _, x := range s.Exchanges {
			giver := s.findGiver(x)
			if giver == nil || s.isWritten(giver) == s.isWritten(x.Taker) {
				continue
			}
			if s.isWritten(giver) {
				x.holdBack(giver, x.Taker, "take")
			} else {
				x.holdBack(x.Taker, giver, "give up")
			}
			again = true
		}
	}
}

func (x Exchange) holdBack(o, partner *plan.Object, verb string) {
	reason := fmt.Sprintf("held back until %s can %s %s", partner.Ref.Brief(), verb, x.Value)
	o.HoldBack(plan.Hold{By: partner, Reason: x.scrub(reason)})
	o.Unverified = ""
	o.Handover.Waits = nil
}

func (s *search) linkGivers() {
	for _, x := range s.Exchanges {
		giver := s.findGiver(x)
		if giver == nil || !s.isWritten(x.Taker) {
			continue
		}
		h := &giver.Handover
		h.IsGiver = true
		h.Successors = append(h.Successors, x.Taker)
		h.Shared = cmp.Or(h.Shared, x.scrub("only one may have "+x.Value))
		if x.NeedsLiveEdits {
			s.plan.Findings.Add(plan.Caution(plan.TypeOrder,
				"if %s fails, %s stays without an owner: a policy refuses to restore %s as it was last applied",
				x.Taker.Ref.Brief(), x.scrub(x.Value), x.Giver.Brief()).In(giver.Manifest).About(x.Giver))
		}
	}
}

// linkPossibleGivers changes no order. It lets the run delete a giver as soon as its taker reports the collision.
func (s *search) linkPossibleGivers() {
	for _, x := range s.PossibleExchanges {
		giver := s.findGiver(x)
		if !s.isDeleted(giver) || giver.Handover.Loss != "" || s.omitted.Has(x.Taker) {
			continue
		}
		giver.Handover.IsGiver = true
		giver.Handover.Claimants = append(giver.Handover.Claimants, x.Taker)
		giver.AddFinding(plan.Note(plan.TypeOrder,
			"it is deleted earlier if %s reports that both have %s", x.Taker.Ref.Brief(), x.scrub(x.Value)))
	}
}

// isDeleted reports whether the run deletes an object, which may be nil.
func (s *search) isDeleted(o *plan.Object) bool { return s.isWritten(o) && o.Op == plan.OpDelete }

func (x Exchange) scrub(text string) string { return x.Taker.Scrub(text) }

// isWritten reports whether the run writes or deletes an object, which may be nil.
func (s *search) isWritten(o *plan.Object) bool {
	return o != nil && o.Op.Writes() && !s.omitted.Has(o)
}

// findGiver returns nil if the giver has left the files, and the plan has no deletion for it.
func (s *search) findGiver(x Exchange) *plan.Object {
	old := s.departing[x.Giver]
	if old != nil {
		return old.deletion
	}
	return s.desired[x.Giver]
}

func (s *search) refuseIfGiverStays(x Exchange) {
	problem := x.scrub(fmt.Sprintf("%s still has %s", x.Giver.Brief(), x.Value))
	old := s.departing[x.Giver]
	switch {
	case old != nil:
		s.refuseIfStaying(old, x.Taker, problem)
	case !s.isWritten(s.desired[x.Giver]):
		refuseSuccessor(x.Taker, "", problem, "Apply both in one run.")
	}
}

// refuseIfUnrestorable keeps a giver that a policy refuses. The collision may hide that it refuses the taker too.
func (s *search) refuseIfUnrestorable(x Exchange) {
	giver := s.findGiver(x)
	if x.WhyUnrestorable == "" || !s.isWritten(giver) || !s.isWritten(x.Taker) {
		return
	}
	denial := apierror.Shorten(x.scrub(giver.Scrub(x.WhyUnrestorable)))
	problem := fmt.Sprintf("%s still has %s, and couldn't be restored after its deletion: %s", x.Giver.Brief(), x.Value, denial)
	refuseSuccessor(x.Taker, "", x.scrub(problem), "First change the old object so that the policy accepts it, or delete it with kubectl.")
}

// findNodePortMoves returns a move for each Service whose node port another one takes.
func (s *search) findNodePortMoves(ctx context.Context, o *plan.Object) (moves []move, _ error) {
	for _, w := range o.Handover.Waits {
		if w.Purpose != plan.ForExclusive {
			continue
		}
		found, err := s.findMoves(ctx, []object.Ref{w.For}, o.Ref)
		if err != nil {
			return nil, err
		}
		moves = append(moves, found...)
	}
	return moves, nil
}
