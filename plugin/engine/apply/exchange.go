package apply

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Restore returns objects to their state from before the run, and notes that in the sessions without saving them. It
// doesn't wait until they are ready. The run calls it again after an error. lost has the changes that it doesn't undo.
type Restore func(ctx context.Context, written []*plan.Object) (lost []string, err error)

// exchange has the objects that pass exclusive values, such as hosts, to each other. If one of them fails, the run
// restores the written ones, so that each value has its old owner again.
type exchange struct {
	members   []*node
	isDecided bool
}

// indexExchanges joins each current holder with its next holders.
func (r *run) indexExchanges() {
	for _, currentHolder := range r.nodes {
		if currentHolder.planned == nil || !currentHolder.planned.Handover.IsCurrentHolder {
			continue
		}
		for _, d := range currentHolder.dependants {
			if slices.Contains(currentHolder.planned.Handover.Successors, d.node.planned) {
				currentHolder.passTo(d.node)
			}
		}
	}
}

// passTo puts a current holder and its next holder into one exchange.
func (n *node) passTo(nextHolder *node) {
	if n.exchange == nil {
		n.exchange = &exchange{members: []*node{n}}
	}
	n.exchange.add(nextHolder)
}

// startCurrentHolders deletes the current holders of an object that reports a collision, ahead of the other deletions.
func (r *run) startCurrentHolders(nextHolder *node) {
	failure := r.findFailure()
	if failure != "" || len(r.failedGates) > 0 || r.stopping.Load() {
		return
	}
	for _, currentHolder := range r.objects {
		h := currentHolder.planned.Handover
		isPending := currentHolder.phase == phaseBlocked && currentHolder.planned.Op == plan.OpDelete
		if isPending && h.IsCurrentHolder && h.HasClaimant(nextHolder.planned.Ref) {
			currentHolder.passTo(nextHolder)
			nextHolder.trouble.isOutdated = true
			r.startDeletion(currentHolder, r.buildGuards(failure))
		}
	}
}

// add adds a node together with the other members of its exchange.
func (x *exchange) add(n *node) {
	if n.exchange == x {
		return
	}
	added := []*node{n}
	if n.exchange != nil {
		added = n.exchange.members
	}
	for _, member := range added {
		member.exchange = x
	}
	x.members = append(x.members, added...)
}

// checkExchange ends an exchange, which may be nil, as soon as its result is known.
func (r *run) checkExchange(x *exchange) {
	if x == nil || x.isDecided || slices.ContainsFunc(x.members, (*node).hasOpenWrite) {
		return
	}
	failed := slices.IndexFunc(x.members, (*node).hasFailedExchange)
	awaitsOperator := func(n *node) bool { return n.phase != phaseSettled && n.hasOperator() }
	if failed < 0 && slices.ContainsFunc(x.members, awaitsOperator) {
		return
	}
	x.isDecided = true
	written := slice.Filter(x.members, func(n *node) bool { return n.written })
	hasGiven := slices.ContainsFunc(written, func(n *node) bool { return n.shown.Handover.IsCurrentHolder })
	if failed >= 0 && hasGiven && r.exec.Restore != nil {
		r.startRestoration(written, x.members[failed].name()+" "+describeOutcome(x.members[failed]))
		return
	}
	r.removeDeleted(written)
}

// hasOpenWrite reports whether the write or the deletion of an object has yet to end.
func (n *node) hasOpenWrite() bool {
	return n.phase != phaseSettled && n.planned.Op.Writes() && (!n.written || n.step == stepGone)
}

func (n *node) hasFailedExchange() bool {
	switch {
	case n.trouble.isOutdated: // cert-manager only looks again after three minutes
		return false
	case n.written: // a Service may only lack an address, and its restored current holder would lack one too
		return n.outcome == OutcomeFailed && n.hasOperator()
	}
	return n.phase == phaseSettled && !n.outcome.isSuccess()
}

func (n *node) hasOperator() bool {
	return !kinds.IsBuiltIn(n.planned.Ref.Group) && !n.planned.IsRemovedFromFiles()
}

// startRestoration restores the written members of a failed exchange, also while the run stops.
func (r *run) startRestoration(written []*node, why string) {
	var objects []*plan.Object
	for _, n := range written {
		n.entry = nil
		r.setOutcome(n, OutcomeApplied, explanation{}) // it may still wait for its address
		r.waiter.Send(wait.Drop{ID: n.id})
		objects = append(objects, n.shown)
	}
	r.restoring++
	go func() {
		ctx, cancel := r.newCleanupContext()
		defer cancel()
		var lost []string
		err := r.retry(ctx, func(error) bool { return true }, func() (err error) {
			lost, err = r.exec.Restore(ctx, objects)
			return err
		})
		r.loop.Post(func() { r.endRestoration(written, why, lost, err) })
	}()
}

func (r *run) endRestoration(written []*node, why string, lost []string, err error) {
	r.restoring--
	for _, n := range written {
		if err != nil {
			r.warn(n, "not completely restored after "+why+": "+errorText(err))
			continue
		}
		n.isRestored = true
		n.written = false
		n.ready = false
		n.unready = false
		if n.outcome == OutcomeFailed {
			r.warn(n, "rolled back, because it failed")
			continue
		}
		n.outcome = OutcomeSkipped
		n.explanation = explanation{reason: "restored, because " + why}
		r.warn(n, n.explanation.reason)
	}
	for _, text := range lost {
		r.warnAbout(written[0].planned.Manifest, "not restored: "+text)
	}
}
