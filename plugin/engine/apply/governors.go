package apply

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"

// startGovernor deletes an object before those that it governs are written.
func (e *exchanger) startGovernor(n *node) {
	if !n.planned.Handover.ReturnsOnFailure { // a rollback goes on beside its failures
		e.deleter.startDespiteFailures(n)
		return
	}
	e.governors.add(n)
	e.deleter.startEarly(n)
}

// endGovernors creates the deleted governors again if the run has failed. They stay in their records until then.
func (e *exchanger) endGovernors(hasFinished bool) {
	failure := findFailure(e.nodes)
	if failure == "" && !hasFinished {
		failure = "the run didn't finish"
	}
	deleted := slice.Filter(e.governors.members, func(n *node) bool { return n.written })
	if failure != "" && len(deleted) > 0 && e.exec.Restore != nil {
		e.startRestoration(deleted, failure)
		return
	}
	e.removeDeleted(deleted)
}

// removeDeleted drops the entries of those objects that the run has deleted.
func (e *exchanger) removeDeleted(nodes []*node) {
	for _, n := range nodes {
		if n.outcome == OutcomeDeleted {
			e.recorder.removeEntry(n)
		}
	}
}
