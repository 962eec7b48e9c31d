package rollback

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// IrreversibleChange is a change that can't be rolled back.
type IrreversibleChange struct {
	Ref    object.Ref
	Reason string
}

// String returns one line for a message.
func (l IrreversibleChange) String() string { return fmt.Sprintf("%s: %s", l.Ref, l.Reason) }

func (s *Start) lose(ref object.Ref, reason string) {
	s.Lost = append(s.Lost, IrreversibleChange{Ref: ref, Reason: reason})
}

// noteLosses notes the changes that restoring the fields doesn't undo.
func (s *Start) noteLosses(o *plan.Object, to origin) {
	const recreated = "the object was deleted, so it is recreated from the record as a new object"
	if isJob(o.Ref) {
		return
	}
	if to.isDeleted {
		s.lose(o.Ref, recreated)
		return
	}
	if !s.run.Written[o.Ref] {
		return
	}
	isHandover := o.Handover.StopsFirst() || o.Handover.IsCurrentHolder || o.Handover.GoesFirst() // it loses no claim
	switch {
	case o.Op == plan.OpUpdate && slices.ContainsFunc(o.Added, o.Removes):
		s.lose(o.Ref, "fields that were added by hand were removed, and are not restored")
	case o.Op == plan.OpDelete && o.Live != nil && !isHandover:
		s.lose(o.Ref, recreated)
	case o.Op == plan.OpReplace && prune.IsProtected(o.Ref):
		s.lose(o.Ref, "the run has replaced it, and a rollback doesn't restore data")
	}
	if !to.isTakenOver {
		s.noteOverwritten(o, to)
	}
}

// noteOverwritten notes the changes of other users that the run has overwritten.
func (s *Start) noteOverwritten(o *plan.Object, to origin) {
	var paths, managers []string
	for _, d := range slice.Filter(o.Differences, plan.Difference.IsForeign) {
		if to.isFromInterrupted && len(d.Authors) == 0 { // a field that a killed run has removed has no author
			continue
		}
		paths = append(paths, strings.TrimPrefix(d.Path, "."))
		for _, a := range d.Authors {
			managers = appendOnce(managers, a.Manager)
		}
	}
	if len(paths) == 0 {
		return
	}
	slices.Sort(managers)
	author := cmp.Or(wording.List(managers, maxNames), "another user")
	reason := fmt.Sprintf("the run overwrote the change that %s had made to %s, and doesn't restore it",
		author, wording.List(paths, maxNames))
	s.lose(o.Ref, o.Scrub(reason))
}

// Confine is the rule that leaves only the objects in the plan that the run has written.
func (s *Start) Confine(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	s.leftover = d.Plan.Leftover
	isUnwritten := func(o *plan.Object) bool { return !s.writable.Has(o.Ref) && !o.Hook.IsRestored }
	for _, o := range d.Plan.Objects {
		if slices.Contains(s.unready, o.Ref) {
			decided = append(decided, planner.SkipWait(o))
		}
	}
	return append(decided, planner.SetLeftover(nil), planner.TakeOut(slice.Filter(d.Plan.Objects, isUnwritten)...)), nil
}

// Review takes the place of the user, who doesn't see the plan of the rollback. It notes the changes that stay.
func (s *Start) Review(r *Restoration, p *plan.Plan) {
	s.Lost = slices.Concat(s.Lost, r.secrets, r.left)
	s.definitions = r.definitions
	s.retained = describeRetained(p)
	s.jobs = r.listJobsThatRan()
	for _, l := range s.leftover {
		switch {
		case !s.writable.Has(l.Ref()):
		case l.Outlives:
			s.Outliving = append(s.Outliving, l)
		default:
			s.lose(l.Ref(), l.Reason)
		}
	}
	s.notes = slices.Concat(r.describeJobs(), describeKeptEdits(p), describeReturned(p))
	for _, m := range p.Manifests {
		if len(m.KeptSecrets.Secrets) > 0 {
			s.retained.Add(m.KeptSecrets.Note)
		}
		for _, key := range m.Gone {
			ref := key.Ref()
			isCreated := s.writable.Has(ref) && !r.destination.WasRecorded(ref)
			if isCreated && m.Kept[ref] != "" {
				s.lose(ref, m.Kept[ref])
			}
		}
	}
}

// KeepsChanges reports whether the rollback leaves changed objects on purpose.
func (s *Start) KeepsChanges() bool { return len(s.LeftAlone)+len(s.definitions)+len(s.retained) > 0 }

// ListActions returns the hooks and Jobs that have run. No rollback undoes their work.
func (s *Start) ListActions() []object.Ref { return slices.Concat(s.run.Hooks, s.jobs) }

// Report says where the rollback has done more or less than usual.
func (s *Start) Report(remarks *plan.Findings) {
	for _, name := range slices.Sorted(maps.Keys(s.run.Interrupted)) {
		number := s.run.Interrupted[name].Revision.Number
		remarks.Add(plan.Note(plan.TypeRollback,
			"manifest %s: the rollback also undoes revision %d, which was interrupted", name, number).In(name))
	}
	for _, ref := range s.unready {
		remarks.Add(plan.Note(plan.TypeRollback,
			"%s was not ready before the run either, so the rollback doesn't wait for it", ref).About(ref))
	}
	for _, name := range slices.Sorted(maps.Keys(s.LeftAlone)) {
		for _, e := range s.LeftAlone[name] {
			remarks.Add(plan.Note(plan.TypeRollback, "%s stays as the other user has left it", e.Key.Ref()).About(e.Key.Ref()))
		}
	}
	if len(s.takenOver) > 0 {
		remarks.Add(plan.Note(plan.TypeRollback,
			"the run has taken over these objects, and they stay in the record: %s",
			wording.List(s.takenOver, maxNames)).About(s.takenOver...))
	}
	if len(s.definitions) > 0 {
		remarks.Add(plan.Note(plan.TypeRollback, "%s", describeKeptDefinitions(s.definitions)).About(s.definitions...))
	}
	remarks.Add(slices.Concat(s.retained, s.notes)...)
	for _, l := range s.Lost {
		remarks.Add(plan.Warning(plan.TypeRollback, "not rolled back: %s", l).About(l.Ref))
	}
}
