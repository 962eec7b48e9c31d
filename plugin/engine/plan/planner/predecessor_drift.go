package planner

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// findLostEdits returns the applied values that a person has changed in the predecessor of an object, and that the
// object lacks. They are drift, and never a conflict, since the run doesn't write to the predecessor.
func findLostEdits(s *subject, entry state.Entry, predecessor map[string]any) (lost []plan.Difference) {
	last := compare.WithoutIgnoredStatus(entry.LastApplied())
	if last == nil {
		return nil
	}
	owners, err := compare.Owners(predecessor)
	if err != nil {
		s.AddFinding(plan.NotChecked(plan.TypeComparison, "not checked: drift of %s: %s", entry.Key.Name, s.Scrub(err.Error())))
		return nil
	}
	p := s.planner
	ownership := compare.Ownership{Manager: p.FieldManager, Entries: owners}
	desired := compare.NormalizeApplied(s.Desired.Body)
	live := compare.Normalize(predecessor)
	applied := reveal(p.Hasher, entry, last, desired, live)
	exempt := fields.NewPaths(slices.Concat(
		[]fieldpath.Path{fieldpath.MakePathOrDie("metadata"), statusPath()},
		rules.ExcludedPaths(p.Rules, s.schema, desired, applied, live),
		rules.Rebase(p.Rules, s.schema, applied, live).Left,
	))
	custom := !kinds.IsBuiltIn(s.Ref.Group)
	edits := compare.NewIndex(compare.Bodies(applied, applied, live, s.schema, custom, nil).Findings)
	for _, f := range compare.Bodies(desired, applied, live, s.schema, custom, nil).Findings {
		isEdited := f.Applied.OK && !f.Guessed && edits.Overlaps(f) && !object.Equal(f.Applied.V, f.Live.V)
		if isEdited && !exempt.Covers(f.Path) && isEditOfPerson(f, ownership, p.Rules) {
			d := newDifference(f, plan.VerdictDrift, ownership)
			d.Because = "the value was changed in " + entry.Key.Name + " since the last apply, and this object takes its place"
			d.IsByHand = true
			lost = append(lost, d)
		}
	}
	return lost
}

// isEditOfPerson also counts a deleted field, whose author the cluster doesn't know. A field that the server has
// dropped still has an owner.
func isEditOfPerson(f compare.Finding, ownership compare.Ownership, config *rules.Config) bool {
	owners := ownership.Filter(f, func(compare.Author) bool { return true })
	isPerson := func(a compare.Author) bool { return config.IsByHand(a.Manager, a.Operation) }
	return slices.ContainsFunc(owners, isPerson) || (!f.Live.OK && len(owners) == 0)
}

// markLostEdits replaces the differences that are drift of the predecessor.
func markLostEdits(differences, lost []plan.Difference) {
	byPath := map[string]plan.Difference{}
	for _, d := range lost {
		byPath[d.Path] = d
	}
	for i, d := range differences {
		if drift, found := byPath[d.Path]; found {
			differences[i] = drift
		}
	}
}
