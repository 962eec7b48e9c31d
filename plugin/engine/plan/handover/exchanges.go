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
	CurrentHolder object.Ref
	NextHolder    *plan.Object
	// Value is a text such as "the node port 30080".
	Value string
	// WhyUnrestorable is the unmasked message of a policy that refuses to recreate the current holder. It may be empty.
	WhyUnrestorable string
	// NeedsLiveEdits is set if a policy accepts the live current holder, but not the recorded one, which a restoration
	// writes.
	NeedsLiveEdits bool
}

// planExchanges puts each current holder directly before its next holder. If one of them isn't written, the other one
// is refused.
func (s *search) planExchanges(ctx context.Context) error {
	for _, x := range slices.Concat(s.Exchanges, s.PossibleExchanges) {
		if err := s.checkLoss(ctx, x); err != nil {
			return err
		}
	}
	for _, x := range s.Exchanges {
		if s.isWritten(x.NextHolder) {
			s.refuseIfCurrentHolderStays(x)
		}
		s.refuseIfUnrestorable(x)
		if err := s.refuseIfQuotaLags(ctx, x); err != nil {
			return err
		}
	}
	s.holdPartners()
	s.linkCurrentHolders()
	s.linkPossibleCurrentHolders()
	return nil
}

// holdPartners refuses the current holders whose next holders aren't written, and the next holders whose current
// holders aren't.
func (s *search) holdPartners() {
	for again := true; again; { // an object may be part of several exchanges
		again = false
		for _, x := range s.Exchanges {
			currentHolder := s.findCurrentHolder(x)
			if currentHolder == nil || s.isWritten(currentHolder) == s.isWritten(x.NextHolder) {
				continue
			}
			if s.isWritten(currentHolder) {
				x.holdBack(currentHolder, x.NextHolder, "take")
			} else {
				x.holdBack(x.NextHolder, currentHolder, "give up")
			}
			again = true
		}
	}
}

func (x Exchange) holdBack(o, partner *plan.Object, verb string) {
	reason := fmt.Sprintf("held back until %s can %s %s", partner.Ref.Brief(), verb, x.Value)
	o.HoldBack(plan.Hold{By: partner, Reason: x.scrub(reason)})
	o.DryRun.Unverified = ""
	o.Handover.Waits = nil
}

func (s *search) linkCurrentHolders() {
	for _, x := range s.Exchanges {
		currentHolder := s.findCurrentHolder(x)
		if currentHolder == nil || !s.isWritten(x.NextHolder) {
			continue
		}
		h := &currentHolder.Handover
		h.IsCurrentHolder = true
		h.Successors = append(h.Successors, x.NextHolder)
		h.Shared = cmp.Or(h.Shared, x.scrub("only one may have "+x.Value))
		if x.NeedsLiveEdits {
			s.plan.Remarks.Add(plan.Caution(plan.TypeOrder,
				"if %s fails, %s stays without an owner: a policy refuses to restore %s as it was last applied",
				x.NextHolder.Ref.Brief(), x.scrub(x.Value), x.CurrentHolder.Brief()).In(currentHolder.Manifest).About(x.CurrentHolder))
		}
	}
}

// linkPossibleCurrentHolders changes no order. It lets the run delete a current holder as soon as its next holder
// reports the collision.
func (s *search) linkPossibleCurrentHolders() {
	for _, x := range s.PossibleExchanges {
		currentHolder := s.findCurrentHolder(x)
		if !s.isDeleted(currentHolder) || currentHolder.Handover.Loss != "" || s.omitted.Has(x.NextHolder) {
			continue
		}
		currentHolder.Handover.IsCurrentHolder = true
		currentHolder.Handover.Claimants = append(currentHolder.Handover.Claimants, x.NextHolder)
		currentHolder.AddFinding(plan.Note(plan.TypeOrder,
			"it is deleted earlier if %s reports that both have %s", x.NextHolder.Ref.Brief(), x.scrub(x.Value)))
	}
}

// isDeleted reports whether the run deletes an object, which may be nil.
func (s *search) isDeleted(o *plan.Object) bool { return s.isWritten(o) && o.Op == plan.OpDelete }

func (x Exchange) scrub(text string) string { return x.NextHolder.Scrub(text) }

// isWritten reports whether the run writes or deletes an object, which may be nil.
func (s *search) isWritten(o *plan.Object) bool {
	return o != nil && o.Op.Writes() && !s.omitted.Has(o)
}

// findCurrentHolder returns nil if the current holder has left the files, and the plan has no deletion for it.
func (s *search) findCurrentHolder(x Exchange) *plan.Object {
	old := s.departing[x.CurrentHolder]
	if old != nil {
		return old.deletion
	}
	return s.desired[x.CurrentHolder]
}

func (s *search) refuseIfCurrentHolderStays(x Exchange) {
	problem := x.scrub(fmt.Sprintf("%s still has %s", x.CurrentHolder.Brief(), x.Value))
	old := s.departing[x.CurrentHolder]
	switch {
	case old != nil:
		s.refuseIfStaying(old, x.NextHolder, problem)
	case !s.isWritten(s.desired[x.CurrentHolder]):
		refuseSuccessor(x.NextHolder, "", problem, "Apply both in one run.")
	}
}

// refuseIfUnrestorable keeps a current holder that a policy refuses. The collision may hide that it refuses the next
// holder too.
func (s *search) refuseIfUnrestorable(x Exchange) {
	currentHolder := s.findCurrentHolder(x)
	if x.WhyUnrestorable == "" || !s.isWritten(currentHolder) || !s.isWritten(x.NextHolder) {
		return
	}
	denial := apierror.Shorten(x.scrub(currentHolder.Scrub(x.WhyUnrestorable)))
	problem := fmt.Sprintf("%s still has %s, and couldn't be restored after its deletion: %s", x.CurrentHolder.Brief(), x.Value, denial)
	refuseSuccessor(x.NextHolder, "", x.scrub(problem), "First change the old object so that the policy accepts it, or delete it with kubectl.")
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
