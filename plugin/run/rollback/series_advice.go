package rollback

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Advice is the rollback that undoes a series of failed runs. Without Manifests, only Notes may be set.
type Advice struct {
	Manifests []string
	Flags     []string
	// Notes say how far back the rollback goes, and what it leaves.
	Notes []string
}

// Advise returns the advice for a failed run. involved are the manifests that it has written or waited for. order has
// the manifests that the advice names first.
func (s Series) Advise(involved, order []string) Advice {
	var advice Advice
	var steps []Step
	var staying []object.Ref
	others := sets.List(sets.KeySet(s).Delete(order...))
	for _, name := range slices.Concat(order, others) {
		if !s.sharesFailure(name, involved) {
			continue
		}
		start, err := s.FindStart(name)
		switch {
		case errors.Is(err, ErrNeverSucceeded):
			staying = append(staying, s[name].ListRecorded()...)
		case err != nil:
			return Advice{Notes: []string{fmt.Sprintf("A rollback can't restore manifest %s, because %v.", name, err)}}
		case s.hasChanged(name, start):
			advice.Manifests = append(advice.Manifests, name)
			steps = append(steps, Step{Manifest: name, To: start})
		}
	}
	if len(steps) == 0 {
		return Advice{}
	}
	if len(steps) == 1 && !s.isDefault(steps[0]) {
		advice.Flags = []string{"--to", strconv.Itoa(steps[0].To.Number)}
	}
	advice.Notes = []string{describeStarts(steps)}
	added := s.listAdded(steps)
	if len(added) > 0 && s.listNew().HasAll(added...) && !slices.ContainsFunc(added, mayHoldData) {
		advice.Flags = append(advice.Flags, string(plan.Prune))
		advice.Notes = append(advice.Notes, "It deletes what the failed runs have created: "+wording.List(added, maxNames)+".")
	} else {
		staying = slices.Concat(added, staying)
	}
	if len(staying) > 0 {
		advice.Notes = append(advice.Notes, "These newer objects stay: "+wording.List(staying, maxNames)+".")
	}
	return advice
}

// sharesFailure reports whether a manifest has a revision in the series from a run with any of the involved manifests.
func (s Series) sharesFailure(manifest string, involved []string) bool {
	return slices.ContainsFunc(s.listFailed(manifest), func(r history.Revision) bool {
		return slices.ContainsFunc(involved, func(other string) bool { return other == manifest || s.tookPart(other, r) })
	})
}

// hasChanged reports whether a rollback to start has work. A run that has only overwritten drift leaves none.
func (s Series) hasChanged(manifest string, start history.Revision) bool {
	hasFailedWrites := func(r history.Revision) bool {
		isKept := r.Result == history.Failed || r.Result == history.Interrupted
		return isKept && r.Counts.Created+r.Counts.Updated+r.Counts.Deleted > 0
	}
	return s[manifest].HasChangedSince(start.Number) || slices.ContainsFunc(s.listFailed(manifest), hasFailedWrites)
}

// isDefault reports whether a rollback of one manifest takes a step without --to.
func (s Series) isDefault(step Step) bool {
	past := s[step.Manifest]
	numbers, err := Timeline(past.Revisions).ListDestinations(past.HasRun)
	return err == nil && numbers[0] == step.To.Number
}

func mayHoldData(ref object.Ref) bool { return deletion.MayHoldData(ref) || isSecret(ref) }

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
