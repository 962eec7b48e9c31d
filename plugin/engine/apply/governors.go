package apply

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"

// startEarlyDeletion deletes an object before those that it governs are written.
func (r *run) startEarlyDeletion(n *node) {
	if !n.planned.Handover.ReturnsOnFailure { // a rollback goes on beside its failures
		r.startDeletion(n, r.buildGuards(""))
		return
	}
	r.governors.add(n)
	r.startDeletion(n, r.buildGuards(r.findFailure()))
}

// endGovernors creates the deleted governors again if the run has failed. They stay in their records until then.
func (r *run) endGovernors() {
	failure := r.findFailure()
	if failure == "" && (len(r.failedGates) > 0 || r.interrupted || r.timedOut) {
		failure = "the run didn't finish"
	}
	deleted := slice.Filter(r.governors.members, func(n *node) bool { return n.written })
	if failure != "" && len(deleted) > 0 && r.exec.Restore != nil {
		r.startRestoration(deleted, failure)
		return
	}
	r.removeDeleted(deleted)
}

// removeDeleted drops the entries of those objects that the run has deleted.
func (r *run) removeDeleted(nodes []*node) {
	for _, n := range nodes {
		if n.outcome == OutcomeDeleted {
			r.removeEntry(n)
		}
	}
}
