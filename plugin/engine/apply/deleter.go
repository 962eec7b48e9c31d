package apply

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// deleter starts the deletions of a run that its guards allow, and ends them.
type deleter struct {
	*scope
	run      scheduler
	nodes    []*node
	recorder *recorder
	events   *reporter

	// uids are the live objects that the manifests contain.
	uids map[types.UID]object.Ref
	// lastGuards are those of the deletions that come after all writes.
	lastGuards func() *guards
	// shared are objects that deletions have left to other records, by manifest.
	shared map[string][]plan.Shared
}

func newDeleter(r *run) *deleter {
	d := &deleter{
		scope:    r.scope,
		run:      r,
		nodes:    r.nodes,
		recorder: r.recorder,
		events:   r.events,
		uids:     map[types.UID]object.Ref{},
		shared:   map[string][]plan.Shared{},
	}
	for _, o := range r.plan.Objects {
		if o.UID != "" && !o.IsRemovedFromFiles() {
			d.protect(o.UID, o.Ref)
		}
	}
	d.lastGuards = sync.OnceValue(func() *guards { return d.buildGuards(d.findIncomplete()) })
	return d
}

// protect keeps a desired object from a deletion under another name, such as that of an older API group.
func (d *deleter) protect(uid types.UID, ref object.Ref) { d.uids[uid] = ref }

// startLast starts a deletion that comes after all writes.
func (d *deleter) startLast(n *node) { d.startDeletion(n, d.lastGuards()) }

// startEarly starts a deletion that precedes some writes. A failure of the run so far keeps the object.
func (d *deleter) startEarly(n *node) { d.startDeletion(n, d.buildGuards(findFailure(d.nodes))) }

// startDespiteFailures starts a deletion that doesn't depend on the outcome of other objects.
func (d *deleter) startDespiteFailures(n *node) { d.startDeletion(n, d.buildGuards("")) }

// startDeletion queues a deletion, unless a guard keeps the object.
func (d *deleter) startDeletion(n *node, g *guards) {
	n.guards = g
	kept := g.check(d.entries.newCandidate(n.planned))
	if kept != nil {
		d.handleKept(n, kept)
		return
	}
	d.run.enqueue(n)
}

// handleDeleted handles the end of a deletion. A replacement then creates the new object.
func (d *deleter) handleDeleted(n *node) {
	if n.planned.Op == plan.OpReplace {
		if d.stopping.Load() {
			n.step = stepCreate
			d.run.setOutcome(n, OutcomeLeft, explanation{reason: leftReason(n)})
			return
		}
		n.step = stepCreate
		n.retryReason = ""
		d.run.enqueue(n)
		return
	}
	n.written = true
	if len(n.planned.Loss.Finalized) > 0 && n.step != stepFinalized {
		d.awaitFinalized(n)
		return
	}
	n.ready = true
	if n.exchange == nil { // a current holder stays in the record while it may be restored
		d.recorder.removeEntry(n)
	}
	d.run.setOutcome(n, OutcomeDeleted, explanation{})
}

// handleKept ends a deletion that a guard prevents.
func (d *deleter) handleKept(n *node, kept *prune.Kept) {
	s := d.exec.Sessions[n.planned.Manifest]
	if s != nil && kept.Forget {
		s.Removed(n.planned.Key)
		d.addShared(n.planned, kept)
	}
	outcome := OutcomeKept
	switch {
	case kept.ReadErr != nil && !n.planned.IsOptional:
		outcome = OutcomeFailed
	case kept.Refused:
		outcome = OutcomeRefused
	}
	d.run.setOutcome(n, outcome, explanation{reason: kept.Reason})
}

// mayStay reports whether an outcome only leaves the object of an optional deletion over.
func (n *node) mayStay(o Outcome, why explanation) bool {
	if n.planned == nil || !n.planned.IsOptional || n.written {
		return false
	}
	isDenied := why.err != nil && apierror.IsDenial(why.err)
	return o == OutcomeRefused || o == OutcomeSkipped || (o == OutcomeFailed && isDenied)
}
