package apply

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// findFailure names an object that has failed so far, or that can't be written. The result is empty without one.
func findFailure(nodes []*node) string {
	for _, n := range nodes {
		switch {
		case n.planned == nil || n.planned.IsRemovedFromFiles() || n.planned.Strategy.FailureIgnored:
		case n.phase == phaseSettled && !n.outcome.isSuccess():
			return n.name() + " " + describeOutcome(n)
		case n.phase == phaseExplaining || n.planned.Op == plan.OpError || n.planned.Op.IsRefusal():
			return n.name() + " can't be applied"
		}
	}
	return ""
}

// dryRunSuccessors asks the server about the workloads that start after a deletion, and returns the first one that
// the server refuses. The plan couldn't check a workload that needs new objects, such as a ServiceAccount.
func (a attempt) dryRunSuccessors() (*plan.Object, error) {
	if a.planned.Handover.IsCurrentHolder { // the server refuses its next holders until it is deleted
		return nil, nil
	}
	for _, o := range a.planned.Handover.Successors {
		if err := a.sendDryRun(a.requests, o); err != nil {
			return o, err
		}
	}
	return nil, nil
}

func (a attempt) reportRefusedSuccessor(rep attemptReport, successor *plan.Object, err error) attemptReport {
	rep = a.reportFailure(rep, err)
	if rep.done != doneStopped {
		rep.reason = fmt.Sprintf("not deleted, because %s doesn't pass a dry run: %s",
			successor.Ref.Brief(), a.texts.describeError(successor, err))
	}
	return rep
}

// isHandingOver reports whether the deletion of a workload has begun, and a successor isn't written yet.
func (n *node) isHandingOver() bool {
	if n.planned == nil || !n.planned.Handover.StopsFirst() || n.started.IsZero() {
		return false
	}
	return slices.ContainsFunc(n.dependants, func(d dependant) bool {
		isUnwritten := d.node.planned != nil && d.node.phase != phaseSettled && !d.node.written
		isDependant := func(o *plan.Object) bool { return o.Ref == d.node.planned.Ref }
		return isUnwritten && slices.ContainsFunc(n.planned.Handover.Successors, isDependant)
	})
}
