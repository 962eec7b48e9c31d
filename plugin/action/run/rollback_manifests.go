package run

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// checkOneEnvironment refuses names without -e whose records belong to different environments.
func checkOneEnvironment(all targets) error {
	environments := sets.New[string]()
	for _, t := range all {
		if t.Qualifier != "" && !t.IsInstallation {
			environments.Insert(t.Qualifier)
		}
	}
	if len(environments) > 1 {
		return host.Refuse("the manifests are recorded for the environments %s: use -e to choose one",
			strings.Join(sets.List(environments), ", "))
	}
	return nil
}

// planManifests chooses a revision for each manifest, and plans all of them together.
func (r *Rollback) planManifests(ctx context.Context, set *manifestSet) (*revisionPlan, error) {
	histories := rollback.Histories{}
	if err := histories.Read(set.newHistoryReader(ctx, state.Address{}), r.manifests); err != nil {
		return nil, fmt.Errorf("roll back: %w", err)
	}
	if r.current == nil && len(r.manifests) > 1 {
		if err := r.findSeries(ctx, set, histories); err != nil {
			return nil, err
		}
	}
	for _, name := range r.untouched {
		set.remarks.Add(plan.Note(plan.TypeRollback, "manifest %s keeps its objects, because the undone runs haven't changed it", name))
	}

	var choices []choice
	for _, name := range r.manifests {
		c, err := r.choose(ctx, set, histories, name)
		if err != nil {
			return nil, fmt.Errorf("roll back manifest %s: %w", name, err)
		}
		choices = append(choices, c)
	}
	isOfOtherRun := func(c choice) bool { return !c.step.From.IsSameRun(choices[0].step.From) }
	if r.series == nil && slices.ContainsFunc(choices[1:], isOfOtherRun) {
		set.remarks.Add(plan.Caution(plan.TypeRollback,
			"different runs have last changed these manifests, so their earlier revisions may never have run together"))
	}
	p, err := r.planChoices(ctx, set, choices)
	if err != nil {
		return nil, fmt.Errorf("roll back manifest %s: %w", strings.Join(r.manifests, ", "), err)
	}
	return p, r.checkWorkLeft(set, histories, p)
}

// checkWorkLeft refuses to undo a good release that has left nothing to undo. The user expects a change, and only the
// user knows whether an older release is wanted.
func (r *Rollback) checkWorkLeft(set *manifestSet, histories rollback.Histories, p *revisionPlan) error {
	mayBeUnfinished := func(s rollback.Step) bool { return s.From.RollbackTo > 0 || !histories[s.Manifest].HasRun(s.From) }
	isChosen := r.own.To > 0 || r.series != nil || r.current != nil
	if isChosen || slices.ContainsFunc(p.steps, mayBeUnfinished) || !p.restoration.IsLive(p.compared.Plan) {
		return nil
	}
	return set.conn.suggestHistory(r.manifests[0], host.Refuse(
		"nothing is left to undo: the live objects already match %s, and a rollback runs no hooks. "+
			"To record that revision, or to choose another one, use --to", p.describeDestination()))
}

func (r *Rollback) planChoices(ctx context.Context, set *manifestSet, choices []choice) (*revisionPlan, error) {
	var steps []rollback.Step
	var destinations []rollback.Destination
	for _, c := range choices {
		steps = append(steps, c.step)
		destinations = append(destinations, c.destination)
	}
	if r.series != nil && len(choices) > 1 {
		destinations = r.series.OmitMovedIn(steps, destinations)
	}
	checkStages := planner.CheckStages(func(*plan.Plan) []order.Stage { return r.orderStages(steps) })
	return planSteps(ctx, set, steps, destinations, r.options.Plan, r.own, checkStages)
}

// choose finds the revision that one manifest returns to.
func (r *Rollback) choose(ctx context.Context, set *manifestSet, histories rollback.Histories, name string) (choice, error) {
	isOpen := func(manifest string) bool { return !rollback.Timeline(histories[manifest].Revisions).IsRolledBack() }
	own := r.own
	switch {
	case r.current != nil: // a second plan must not choose another revision
		own.To = r.current.steps[slices.Index(r.manifests, name)].To.Number
	case r.series != nil:
		start, err := r.series.FindStart(name)
		if err != nil {
			return choice{}, set.conn.suggestHistory(name, host.Refuse("%w", err))
		}
		own.To = start.Number
	case !isOpen(name) && slices.ContainsFunc(r.manifests, isOpen): // the rollback only has to finish the others
		own.To = rollback.Timeline(histories[name].Revisions).Current().RollbackTo
	}
	return chooseRevision(ctx, set, histories[name], r.options.Plan, own)
}

// orderStages orders the manifests as an apply does. The tazuna.yaml decides if it has a manifest, and otherwise the
// last run.
func (r *Rollback) orderStages(steps []rollback.Step) []order.Stage {
	if len(r.manifests) == 1 {
		return nil
	}
	declared := r.file.File.Dependencies()
	var stages []order.Stage
	for _, s := range steps {
		after, isDeclared := declared[s.Manifest]
		if !isDeclared {
			after = s.From.Settings.DependsOn
		}
		stages = append(stages, order.Stage{Manifest: s.Manifest, After: after})
	}
	return stages
}
