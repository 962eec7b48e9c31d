package apply

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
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

// exchanger follows the exchanges and the governors of a run, and restores their objects after a failure.
type exchanger struct {
	*scope
	run      scheduler
	nodes    []*node // only objects
	deleter  *deleter
	recorder *recorder
	events   *reporter
	// newContext is for restorations, which outlast a stop.
	newContext func() (context.Context, context.CancelFunc)

	// governors has the objects that were deleted first. Only the end of the run decides about them.
	governors *exchange
	restoring int // exchanges that are being restored
}

func newExchanger(r *run) *exchanger {
	e := &exchanger{
		scope:     r.scope,
		run:       r,
		nodes:     r.objects,
		deleter:   r.deleter,
		recorder:  r.recorder,
		events:    r.events,
		governors: &exchange{isDecided: true},
	}
	e.indexExchanges()
	return e
}

func (e *exchanger) isRestoring() bool { return e.restoring > 0 }

// indexExchanges joins each current holder with its next holders.
func (e *exchanger) indexExchanges() {
	for _, currentHolder := range e.nodes {
		if !currentHolder.planned.Handover.IsCurrentHolder {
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
func (e *exchanger) startCurrentHolders(nextHolder *node) {
	if findFailure(e.nodes) != "" || e.stopping.Load() {
		return
	}
	for _, currentHolder := range e.nodes {
		h := currentHolder.planned.Handover
		isPending := currentHolder.phase == phaseBlocked && currentHolder.planned.Op == plan.OpDelete
		if isPending && h.IsCurrentHolder && h.HasClaimant(nextHolder.planned.Ref) {
			currentHolder.passTo(nextHolder)
			nextHolder.trouble.isOutdated = true
			e.deleter.startEarly(currentHolder)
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
func (e *exchanger) checkExchange(x *exchange) {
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
	if failed >= 0 && hasGiven && e.exec.Restore != nil {
		e.startRestoration(written, x.members[failed].name()+" "+describeOutcome(x.members[failed]))
		return
	}
	e.removeDeleted(written)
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
func (e *exchanger) startRestoration(written []*node, why string) {
	var objects []*plan.Object
	for _, n := range written {
		n.entry = nil
		e.run.setOutcome(n, OutcomeApplied, explanation{}) // it may still wait for its address
		e.run.dropWait(n)
		objects = append(objects, n.shown)
	}
	e.restoring++
	go func() {
		ctx, cancel := e.newContext()
		defer cancel()
		var lost []string
		err := e.retry(ctx, func(error) bool { return true }, func() (err error) {
			lost, err = e.exec.Restore(ctx, objects)
			return err
		})
		e.loop.Post(func() { e.endRestoration(written, why, lost, err) })
	}()
}

func (e *exchanger) endRestoration(written []*node, why string, lost []string, err error) {
	e.restoring--
	for _, n := range written {
		if err != nil {
			e.events.warn(n, "not completely restored after "+why+": "+errorText(err))
			continue
		}
		n.isRestored = true
		n.written = false
		n.ready = false
		n.unready = false
		if n.outcome == OutcomeFailed {
			e.events.warn(n, "rolled back, because it failed")
			continue
		}
		n.outcome = OutcomeSkipped
		n.explanation = explanation{reason: "restored, because " + why}
		e.events.warn(n, n.explanation.reason)
	}
	for _, text := range lost {
		e.events.warnAbout(written[0].planned.Manifest, "not restored: "+text)
	}
}
