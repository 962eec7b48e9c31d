package apply

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// recorder writes the records of a run: the write-ahead, the entry of each object, and the last save.
type recorder struct {
	*scope
	events   *reporter
	dueSaves sets.Set[string] // the manifests of saveSoon
}

// setEntry sets an entry for the next save.
func (r *recorder) setEntry(n *node, e *state.Entry) {
	s := r.exec.Sessions[n.planned.Manifest]
	switch {
	case s == nil || e == nil || n.planned.Hook.IsRestored:
	case n.planned.Ownership.IsReturned:
		s.Removed(e.Key)
	default:
		e.Order = n.position
		n.entry = e
		s.Applied(*e)
	}
}

// removeEntry drops the entry of a deleted object with the next save.
func (r *recorder) removeEntry(n *node) {
	s := r.exec.Sessions[n.planned.Manifest]
	if s == nil {
		return
	}
	s.Removed(n.planned.Key)
	if earlier := n.planned.Past.Earlier; earlier != nil {
		s.Applied(*earlier)
	}
}

// recordLostAnswer counts an update as written, although the server may not have performed it. The next plan finds out.
func (r *recorder) recordLostAnswer(n *node) {
	n.mayBeWritten = true
	if n.planned.Op != plan.OpUpdate {
		return
	}
	if e := r.entries.newEntry(n.planned, n.planned.Live); e != nil {
		e.InputKey = ""
		r.setEntry(n, e)
	}
}

// recordAwaited records whether the run waits for an object. If the run ends before the object
// is ready, the next run continues to wait.
func (r *recorder) recordAwaited(n *node, awaited bool) {
	if n.entry != nil && n.entry.Awaited != awaited {
		n.entry.Awaited = awaited
		r.exec.Sessions[n.planned.Manifest].Applied(*n.entry)
	}
}

// recordUnchanged updates the entry of an unchanged object if it differs from the live object.
// That causes no extra write: the manifest has a session only if its record is written anyway.
func (r *recorder) recordUnchanged(n *node) {
	o := n.planned
	if r.exec.Sessions[o.Manifest] == nil || o.UID == "" || o.Op == plan.OpSkip || o.Strategy.LeftAlone() {
		return
	}
	rec := r.entries.records[o.Manifest]
	if rec != nil {
		e, ok := rec.Find(o.Ref)
		isSameObject := ok && o.Key.Names(e.Key) && e.ContentHash == o.ContentHash && e.UID == string(o.UID) &&
			e.ResourceVersion == o.ResourceVersion
		mayBeAwaited := e.Awaited || n.reload != nil || readiness.HasTTL(o.Desired.Body)
		isSettled := !mayBeAwaited && e.Secrecy == state.HiddenKnown
		if isSameObject && e.InputKey == r.entries.proof(o, o.Live) && isSettled && e.HidesLike(o.Desired.Body, r.exec.Hasher) {
			return
		}
	}
	e := r.entries.newEntry(o, o.Live)
	e.Awaited = o.Past.Awaited
	r.setEntry(n, e)
}
