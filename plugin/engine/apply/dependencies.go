package apply

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
)

// openRoots starts the nodes that depend on nothing.
func (r *run) openRoots() {
	for _, n := range r.nodes {
		if n.openDependencies == 0 && n.phase == phaseBlocked {
			r.startNode(n)
		}
	}
}

// openEdges opens the edges whose need is met now.
func (r *run) openEdges(n *node, need order.Need) {
	r.openEdgesIf(n, func(d dependant) bool { return d.edge.Need <= need })
}

func (r *run) openEdgesIf(n *node, isMet func(dependant) bool) {
	n.succeeded = r.clock.Now()
	for i := range n.dependants {
		d := &n.dependants[i]
		if d.isResolved || !isMet(*d) {
			continue
		}
		d.isResolved = true
		if d.edge.Delay > 0 {
			r.loop.Schedule(d.edge.Delay, func() { r.removeEdge(d.node, nil) })
		} else {
			r.removeEdge(d.node, nil)
		}
	}
}

// openLooseEdges starts the dependants of a node that can't be written yet, unless they need it. The
// write may need one of the dependants, such as a webhook server.
func (r *run) openLooseEdges(n *node) {
	for i := range n.dependants {
		d := &n.dependants[i]
		if !d.isResolved && d.edge.IsLoose() {
			d.isResolved = true
			r.removeEdge(d.node, nil)
		}
	}
}

// endEdges handles the remaining edges of a node that failed or won't become ready. It skips
// dependants with a hard edge and starts dependants with a soft edge.
func (r *run) endEdges(n *node) {
	for i := range n.dependants {
		d := &n.dependants[i]
		if d.isResolved {
			continue
		}
		d.isResolved = true
		if d.edge.Hard {
			r.removeEdge(d.node, dependencyReason(n, d))
		} else {
			r.removeEdge(d.node, nil)
		}
	}
}

// dependencyReason explains why a dependant is skipped. It names the object that failed, even if
// there is a group between the two.
func dependencyReason(n *node, d *dependant) *explanation {
	if n.planned == nil {
		return n.blocked
	}
	why := ""
	if d.edge.Why != "" {
		why = " (" + d.edge.Why + ")"
	}
	if n.planned.IsRemovedFromFiles() && d.node.planned != nil && d.node.planned.IsRemovedFromFiles() {
		return &explanation{reason: fmt.Sprintf("%s %s and needs it%s", n.name(), describeOutcome(n), why)}
	}
	return &explanation{reason: fmt.Sprintf("it depends on %s%s, which %s", n.name(), why, describeOutcome(n))}
}

// describeOutcome describes an outcome in the reason of a dependant.
func describeOutcome(n *node) string {
	switch n.outcome {
	case OutcomeSkipped:
		return "was skipped"
	case OutcomeKept:
		return "was kept"
	case OutcomeRefused:
		return "was refused"
	case OutcomeLeft:
		return "was not reached"
	case OutcomeFailed:
		return "failed"
	default:
		return "is not ready"
	}
}

// removeEdge removes one edge of a node. With a reason the node is skipped, unless it has nothing
// to write. A run that is being stopped ends its nodes itself.
func (r *run) removeEdge(n *node, why *explanation) {
	if n.phase != phaseBlocked || r.stopping.Load() {
		return
	}
	n.openDependencies--
	if why != nil && n.blocked == nil {
		n.blocked = why
	}
	switch {
	case n.blocked != nil && n.planned != nil && n.planned.Op.Writes():
		r.setOutcome(n, OutcomeSkipped, *n.blocked)
	case n.openDependencies == 0:
		r.startNode(n)
	}
}

// startNode starts a node without open dependencies. A node that needs a request is queued.
func (r *run) startNode(n *node) {
	if n.planned == nil {
		r.startGroup(n)
		return
	}
	if n.planned.Hook.Precedes {
		n.step = stepFollowHook
		r.enqueue(n)
		return
	}
	switch n.planned.Op {
	case plan.OpNone, plan.OpSkip:
		if n.planned.Ownership.IsNewToRecord && r.exec.Sessions[n.planned.Manifest] != nil {
			n.step = stepJoin
			r.enqueue(n)
			return
		}
		r.handleUnchanged(n)
	case plan.OpRefuse, plan.OpBlocked:
		r.setOutcome(n, OutcomeRefused, explanation{reason: n.planned.DescribeRefusal()})
	case plan.OpError:
		r.fail(n, r.texts.explainError(n, "", n.planned.Err))
	case plan.OpDelete:
		switch {
		case n.planned.Handover.GoesFirst():
			r.exchanger.startGovernor(n)
		case n.planned.Handover.StopsFirst():
			r.deleter.startEarly(n)
		default:
			r.deleteAfterConfirmation(n)
		}
	case plan.OpCreate, plan.OpUpdate, plan.OpAdopt, plan.OpReplace, plan.OpExists:
		r.enqueue(n)
	default:
		r.fail(n, explanation{reason: "unknown operation " + string(n.planned.Op)})
	}
}

func (r *run) startGroup(n *node) {
	if n.dryRunFor != nil && n.blocked == nil {
		r.repeatDryRun(n)
		return
	}
	if n.gate != nil && n.blocked == nil {
		r.startGate(n)
		return
	}
	n.phase = phaseSettled
	if n.blocked != nil {
		r.skipGate(n)
		r.endEdges(n)
		return
	}
	r.openEdges(n, order.NeedDone)
}

// setOutcome is settle for an outcome that doesn't come from the waiter.
func (r *run) setOutcome(n *node, o Outcome, why explanation) {
	if n.phase != phaseSettled {
		r.dropWait(n)
		r.settle(n, o, why)
	}
}

func (r *run) dropWait(n *node) { r.waiter.Send(wait.Drop{ID: n.id}) }

// settle sets the outcome of a node and starts or skips its dependants.
func (r *run) settle(n *node, o Outcome, why explanation) {
	if n.phase == phaseSettled {
		return
	}
	if n.mayStay(o, why) {
		o = OutcomeKept
	}
	n.phase = phaseSettled
	n.outcome = o
	n.explanation = why
	if !n.started.IsZero() {
		n.elapsed = r.clock.Since(n.started)
	}
	r.open--
	r.events.sendOutcome(n)
	if n.isReopened && o == OutcomeFailed {
		r.confirmation.failed = n
	}
	defer r.exchanger.checkExchange(n.exchange)
	if !o.isSuccess() {
		r.endEdges(n)
		return
	}
	switch {
	case n.isUnconfirmedWorkload():
		r.openEdgesIf(n, func(d dependant) bool { return !d.isTraffic() })
	case n.ready || o == OutcomeDeleted || n.isExemptFromWait():
		r.openEdges(n, order.NeedDone)
	default:
		r.openEdges(n, order.NeedApplied)
	}
	r.endEdges(n)
}

func (r *run) fail(n *node, why explanation) { r.setOutcome(n, OutcomeFailed, why) }
