package apply

import (
	"fmt"
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
)

// guards decide about deletions. They don't change after they were built, since attempts use them concurrently.
type guards struct{ filters []prune.Filter }

func (g *guards) check(c prune.Candidate) *prune.Kept { return prune.First(g.filters, c) }

// buildGuards adds the guards that depend on this run to the policy's guards. incomplete is the reason to keep all objects, or "".
func (d *deleter) buildGuards(incomplete string) *guards {
	filters := append([]prune.Filter{prune.StillDesired{UIDs: maps.Clone(d.uids)}}, d.exec.Policy.Guards...)
	return &guards{filters: append(filters, prune.Incomplete{Reason: incomplete})}
}

// isIgnoredByDeletions reports whether deletions don't need this object ready.
func (d *deleter) isIgnoredByDeletions(n *node) bool {
	requiresReady := d.exec.Policy.RequireAllReady || n.planned.Past.Awaited
	return (d.exec.Policy.IgnoreUnchanged || n.isOutside) && !requiresReady && n.outcome == OutcomeUnchanged
}

// findIncomplete names the first object that failed or isn't ready. Such an object blocks all
// deletions. The result is empty if no object blocks them.
func (d *deleter) findIncomplete() string {
	for _, n := range d.nodes {
		if n.planned == nil || n.planned.IsRemovedFromFiles() {
			continue
		}
		switch {
		case n.planned.Strategy.FailureIgnored:
		case !n.outcome.isSuccess():
			return fmt.Sprintf("%s %s", n.name(), describeOutcome(n))
		case n.isUnconfirmedWorkload() && replacesDeleted(d.plan, n):
			return fmt.Sprintf("%s is not ready", n.name())
		case n.isUnconfirmed && n.lacksAddress:
			old := findFormerServer(d.plan, n.planned)
			if old != nil {
				return fmt.Sprintf("%s has no address, and %s still serves its hosts", n.name(), old.Ref)
			}
		case !n.ready && !d.exec.Policy.NoWait && !n.isExemptFromWait() && !d.isIgnoredByDeletions(n):
			return fmt.Sprintf("%s is not ready", n.name())
		}
	}
	return ""
}
