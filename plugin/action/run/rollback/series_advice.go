package rollback

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Command has the arguments of one rollback.
type Command struct{ Manifests, Flags []string }

// Advice has the rollbacks that undo a series of failed runs. Without Commands, only Notes may be set.
type Advice struct {
	Commands []Command
	// Notes say how far back the rollback goes, and what it leaves.
	Notes []string
}

// Advise returns the advice for a failed run. involved are the manifests that it has written or waited for. order has
// the manifests that the advice names first. canJoin reports whether one command line can select several manifests.
func (s *Series) Advise(involved, order []string, canJoin func(manifests []string) bool) Advice {
	return s.AdviseFor(Trouble{}, involved, order, canJoin)
}

// Trouble is what status knows about a failing workload.
type Trouble struct {
	// LastReady leads to the last revision in which the workload was ready. The history may count later ones as good.
	LastReady Step
	// Created has the objects that the live cluster shows to be newer than that revision.
	Created []object.Ref
}

// AdviseFor is Advise that also undoes the releases behind a trouble, even if their runs have succeeded.
func (s *Series) AdviseFor(t Trouble, involved, order []string, canJoin func(manifests []string) bool) Advice {
	var steps []Step
	var staying []object.Ref
	others := sets.List(sets.KeySet(s.revisions).Delete(order...))
	for _, name := range slices.Concat(order, others) {
		if !s.sharesFailure(name, involved) {
			continue
		}
		start, err := s.FindStart(name)
		switch {
		case errors.Is(err, ErrNeverSucceeded):
			staying = append(staying, s.history(name).ListRecorded()...)
		case err != nil:
			return Advice{Notes: []string{fmt.Sprintf("A rollback can't restore manifest %s, because %v.", name, err)}}
		case s.hasChanged(name, start):
			steps = append(steps, Step{Manifest: name, To: start})
		}
	}
	created := s.listNew()
	commands := s.listCommands(steps, canJoin)
	if len(steps) == 1 && t.LastReady.Manifest != "" { // status prints no note that names the revision
		commands = s.listSeparateCommands(steps)
	}
	if t.needsOwnStep(steps) {
		steps = slice.Reject(steps, func(step Step) bool { return step.Manifest == t.LastReady.Manifest })
		steps = append(steps, t.LastReady)
		created.Insert(t.Created...)
		commands = s.listSeparateCommands(steps)
	}
	return s.completeAdvice(Advice{Commands: commands}, steps, created, staying)
}

func (t Trouble) needsOwnStep(steps []Step) bool {
	goesFarEnough := func(s Step) bool { return s.Manifest == t.LastReady.Manifest && s.To.Number <= t.LastReady.To.Number }
	return t.LastReady.Manifest != "" && !slices.ContainsFunc(steps, goesFarEnough)
}

// completeAdvice adds the notes. It adds --prune if the undone runs have created all newer objects, and nothing may be lost.
func (s *Series) completeAdvice(advice Advice, steps []Step, created sets.Set[object.Ref], staying []object.Ref) Advice {
	if len(steps) == 0 {
		return Advice{}
	}
	advice.Notes = []string{describeStarts(steps)}
	added := s.listAdded(steps)
	if len(added) > 0 && created.HasAll(added...) && s.isSafeToPrune(steps, added) {
		for i, c := range advice.Commands {
			advice.Commands[i].Flags = append(c.Flags, string(plan.Prune))
		}
		advice.Notes = append(advice.Notes, "It deletes what the failed runs have created: "+wording.List(added, maxNames)+".")
	} else {
		spared := s.listSpared(steps, added)
		deleted := slice.Reject(added, sets.New(spared...).Has)
		if len(deleted) > 0 {
			advice.Notes = append(advice.Notes, "It deletes these newer objects: "+wording.List(deleted, maxNames)+".")
		}
		staying = slices.Concat(spared, staying)
	}
	if len(staying) > 0 {
		advice.Notes = append(advice.Notes, "These newer objects stay: "+wording.List(staying, maxNames)+".")
	}
	return advice
}

// isSafeToPrune reports whether --prune would delete no data, and no Job that may still run.
func (s *Series) isSafeToPrune(steps []Step, added []object.Ref) bool {
	hasLaterJob := func(step Step) bool {
		past := s.history(step.Manifest)
		return slices.ContainsFunc(past.ListRecorded(), func(ref object.Ref) bool { return isJob(ref) && past.FindLastChange(ref) > step.To.Number })
	}
	return len(s.listSpared(steps, added)) == 0 && !slices.ContainsFunc(steps, hasLaterJob)
}

// listSpared returns the added objects that a rollback without --prune keeps because of data, and the Jobs.
func (s *Series) listSpared(steps []Step, added []object.Ref) []object.Ref {
	all := NewObjects{Spared: map[object.Ref]string{}}
	isAdded := sets.New(added...).Has
	unrecorded := sets.New(added...)
	for _, step := range steps {
		recorded := slice.Filter(s.history(step.Manifest).Recorded(), func(e state.Entry) bool { return isAdded(e.Key.Ref()) })
		all.spareData(recorded)
		for _, e := range recorded {
			unrecorded.Delete(e.Key.Ref())
		}
	}
	return slice.Filter(added, func(ref object.Ref) bool {
		return isJob(ref) || all.Spared[ref] != "" || (unrecorded.Has(ref) && (deletion.MayHoldData(ref) || isSecret(ref)))
	})
}

// listCommands names the revisions, unless a rollback without --to takes the same steps.
func (s *Series) listCommands(steps []Step, canJoin func([]string) bool) []Command {
	var names []string
	for _, step := range steps {
		names = append(names, step.Manifest)
	}
	isSingleDefault := len(steps) == 1 && s.isDefault(steps[0])
	isWholeSeries := len(steps) > 1 && s.HasFailedIn(names) && canJoin(names)
	if isSingleDefault || isWholeSeries {
		return []Command{{Manifests: names}}
	}
	return s.listSeparateCommands(steps)
}

// listSeparateCommands begins with the manifests that have received objects of other manifests. The former manifest
// can't restore such an object while the new one tracks it with other content.
func (s *Series) listSeparateCommands(steps []Step) (commands []Command) {
	hasReceived := func(step Step) bool { return len(s.history(step.Manifest).ListMovedInAfter(step.To.Number)) > 0 }
	for _, step := range slices.Concat(slice.Filter(steps, hasReceived), slice.Reject(steps, hasReceived)) {
		commands = append(commands, step.newCommand())
	}
	return commands
}

func (s Step) newCommand() Command {
	return Command{Manifests: []string{s.Manifest}, Flags: []string{"--to", strconv.Itoa(s.To.Number)}}
}

// ListFurtherCommands returns the rollbacks that undo the whole series in manifests, where LimitToLastRun leaves a
// part of it. They also work after the last run is undone.
func (s *Series) ListFurtherCommands(manifests []string) []Command {
	var steps []Step
	limited := s.LimitToLastRun(manifests)
	for _, name := range manifests {
		if len(s.revisions[name]) == len(limited.revisions[name]) {
			continue
		}
		if start, err := s.FindStart(name); err == nil { // otherwise no rollback leads there
			steps = append(steps, Step{Manifest: name, To: start})
		}
	}
	return s.listSeparateCommands(steps)
}

// sharesFailure reports whether a manifest has a revision in the series from a run with any of the involved manifests.
func (s *Series) sharesFailure(manifest string, involved []string) bool {
	return slices.ContainsFunc(s.revisions[manifest], func(r history.Revision) bool {
		return s.index.listParticipants(r).Insert(manifest).HasAny(involved...)
	})
}

// hasChanged reports whether a rollback to start has work. A run that has only overwritten drift leaves none.
func (s *Series) hasChanged(manifest string, start history.Revision) bool {
	hasFailedWrites := func(r history.Revision) bool {
		isKept := r.Result == history.Failed || r.Result == history.Interrupted
		return isKept && r.Counts.Created+r.Counts.Updated+r.Counts.Deleted > 0
	}
	return s.history(manifest).HasChangedSince(start.Number) || slices.ContainsFunc(s.revisions[manifest], hasFailedWrites)
}

// isDefault reports whether a rollback of one manifest takes a step without --to.
func (s *Series) isDefault(step Step) bool {
	past := s.history(step.Manifest)
	numbers, err := Timeline(past.Revisions).ListDestinations(past)
	return err == nil && numbers[0] == step.To.Number
}

// describeStarts names the oldest revision first, so that a shortened list still shows a long way back.
func describeStarts(steps []Step) string {
	oldestFirst := slices.SortedStableFunc(slices.Values(steps), func(a, b Step) int { return a.To.Time.Compare(b.To.Time) })
	var parts []string
	for _, s := range oldestFirst {
		part := fmt.Sprintf("%s to revision %d", s.Manifest, s.To.Number)
		if !s.To.Time.IsZero() {
			part += " of " + s.To.Time.UTC().Format(timeLayout)
		}
		parts = append(parts, part)
	}
	return "A rollback returns " + wording.List(parts, maxNames) + "."
}
