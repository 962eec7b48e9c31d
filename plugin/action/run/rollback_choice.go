package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// choice is the revision that one manifest returns to.
type choice struct {
	step        rollback.Step
	destination rollback.Destination
}

// chooseRevision takes the given revision, or else the last release before the current one.
func chooseRevision(
	ctx context.Context, set *manifestSet, past *history.History, policy planner.Policy, own RollbackOptions,
) (_ choice, err error) {
	name := past.Manifest
	timeline := rollback.Timeline(past.Revisions)
	numbers := []int{own.To}
	if own.To == 0 {
		numbers, err = timeline.ListDestinations(past)
		if err != nil {
			return choice{}, set.conn.suggestHistory(name, host.Refuse("%w", err))
		}
	}
	onlyNamespace := "" // it selects one installation of a record that has two
	if !policy.ChangeNamespace {
		onlyNamespace, err = set.conn.lookup.FindOnlyNamespace(ctx, set.conn.targets[name], set.records[name])
		if err != nil {
			return choice{}, err
		}
	}
	if onlyNamespace != "" && own.To == 0 {
		last := findLastOfInstallation(set, past, onlyNamespace)
		numbers = slice.Filter(numbers, func(number int) bool { return number < last })
	}
	for _, number := range numbers {
		destination, err := newDestination(set, past, number, policy, own)
		if err != nil {
			return choice{}, set.conn.suggestHistory(name, err)
		}
		if onlyNamespace != "" {
			destination.Covers = rollback.InNamespace(onlyNamespace)
		}
		if onlyNamespace == "" || destination.HasCoveredObjects() {
			return choice{rollback.Step{Manifest: name, From: timeline.Current(), To: destination.Revision}, destination}, nil
		}
	}
	err = host.Refuse("its record has two installations, and no such revision was applied to namespace %s", onlyNamespace)
	return choice{}, set.conn.suggestHistory(name, err)
}

// findLastOfInstallation returns the revision to undo in a record with two installations, or 0.
func findLastOfInstallation(set *manifestSet, past *history.History, namespace string) int {
	for _, r := range slices.Backward(past.Revisions) {
		applied, err := rollback.FindRevision(past, r.Number, set.records) // it fails for a run that has applied nothing
		applied.Covers = rollback.InNamespace(namespace)
		if err == nil && applied.HasCoveredObjects() {
			return r.Number
		}
	}
	return 0
}

func newDestination(
	set *manifestSet, past *history.History, number int, policy planner.Policy, own RollbackOptions,
) (rollback.Destination, error) {
	destination, err := rollback.FindRevision(past, number, set.records)
	if err != nil {
		return destination, err
	}
	destination.HashKey = set.hasher.Key
	destination.AddUnstoredHooks(past)
	destination.RestoresSecrets = own.RestoreSecrets
	destination.DeletesClaims = policy.PruneProtected
	destination.Jobs = rollback.JobChoices{
		IsSelected:     selectsJobs(policy.Only),
		DeletesLater:   policy.Prune,
		KeepsUnstarted: !policy.Prune && !own.DeletesNew,
	}
	return destination, nil
}
