package run

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// choice walks through the revisions that one manifest may return to, the newest first.
type choice struct {
	past   *history.History
	policy planner.Policy
	own    RollbackOptions
	// onlyNamespace selects one installation of a record that has two. It may be empty.
	onlyNamespace string
	// older are the revisions that advance hasn't tried.
	older []int

	step        rollback.Step
	destination rollback.Destination
}

// newChoice starts at the given revision, or else at the newest candidate.
func newChoice(
	ctx context.Context, set *manifestSet, past *history.History, policy planner.Policy, own RollbackOptions,
) (c *choice, err error) {
	name := past.Manifest
	c = &choice{past: past, policy: policy, own: own, older: []int{own.To}}
	if own.To == 0 {
		c.older, err = rollback.Timeline(past.Revisions).ListDestinations(past.HasRun)
		if err != nil {
			return nil, set.conn.suggestHistory(name, host.Refuse("%w", err))
		}
	}
	if !policy.ChangeNamespace {
		c.onlyNamespace, err = set.conn.lookup.FindOnlyNamespace(ctx, set.conn.targets[name], set.records[name])
		if err != nil {
			return nil, err
		}
	}
	isFound, err := c.advance(set)
	if err != nil {
		return nil, err
	}
	if !isFound {
		err := host.Refuse("its record has two installations, and no such revision was applied to namespace %s", c.onlyNamespace)
		return nil, set.conn.suggestHistory(name, err)
	}
	return c, nil
}

// advance moves to the next older candidate, if there is one.
func (c *choice) advance(set *manifestSet) (isFound bool, err error) {
	name := c.past.Manifest
	for i, number := range c.older {
		destination, err := rollback.FindRevision(c.past, number, set.records)
		if err != nil {
			return false, set.conn.suggestHistory(name, err)
		}
		destination.HashKey = set.hasher.Key
		destination.AddUnstoredHooks(c.past)
		destination.RestoresSecrets = c.own.RestoreSecrets
		destination.DeletesClaims = c.policy.PruneProtected
		destination.Jobs = rollback.JobChoices{
			IsSelected:     selectsJobs(c.policy.Only),
			DeletesLater:   c.policy.Prune,
			KeepsUnstarted: !c.policy.Prune && !c.own.DeletesNew,
		}
		if c.onlyNamespace != "" {
			destination.Covers = rollback.InNamespace(c.onlyNamespace)
			if !destination.HasCoveredObjects() {
				continue
			}
		}
		c.older = c.older[i+1:]
		c.step = rollback.Step{Manifest: name, From: rollback.Timeline(c.past.Revisions).Current(), To: destination.Revision}
		c.destination = destination
		return true, nil
	}
	return false, nil
}

// skipLive moves to the newest candidate that isn't live, and returns its plan. If all are live, the choice stays.
func (c *choice) skipLive(ctx context.Context, set *manifestSet) (*revisionPlan, error) {
	name := c.past.Manifest
	var skipped plan.Findings
	var newestLive *revisionPlan
	tried := *c
	for isFound := true; isFound; {
		p, err := planSteps(ctx, set, []rollback.Step{tried.step}, []rollback.Destination{tried.destination}, c.policy, c.own)
		if err != nil {
			return nil, err
		}
		if !p.restoration.IsLive(p.compared.Plan) {
			set.remarks.Add(skipped...)
			*c = tried
			return p, nil
		}
		newestLive = cmp.Or(newestLive, p)
		skipped.Add(plan.Caution(plan.TypeRollback,
			"manifest %s: revision %d is skipped, because the live objects already match it", name, tried.step.To.Number).In(name))
		isFound, err = tried.advance(set)
		if err != nil {
			return nil, err
		}
	}
	return newestLive, nil
}

// isSettled reports whether a plan of several manifests shows that skipLive would keep the choice.
func (c *choice) isSettled(p *plan.Plan) bool {
	differs := func(o *plan.Object) bool { return o.Manifest == c.past.Manifest && o.Op != plan.OpNone }
	return len(c.older) == 0 || slices.ContainsFunc(p.Objects, differs)
}
