package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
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
func (r *Rollback) planManifests(ctx context.Context, ws *workspace) (*revisionPlan, error) {
	histories := make([]*history.History, len(r.manifests))
	failed := forEachHistory(r.manifests, func(i int) (err error) {
		histories[i], err = history.Read(ctx, ws.store, ws.records[r.manifests[i]], ws.hasher)
		return err
	})
	if err := errors.Join(failed...); err != nil {
		return nil, fmt.Errorf("roll back: %w", err)
	}

	var steps []rollback.Step
	var destinations []rollback.Destination
	for i, past := range histories {
		own := r.own
		own.To = r.findFixedRevision(histories, i)
		p, err := chooseRevision(ctx, ws, past, r.options.Plan, own)
		if err != nil {
			return nil, fmt.Errorf("roll back manifest %s: %w", past.Manifest, err)
		}
		if len(histories) == 1 {
			return p, nil
		}
		steps = append(steps, p.steps...)
		destinations = append(destinations, p.destinations...)
	}
	if slices.ContainsFunc(steps, func(s rollback.Step) bool { return !s.From.IsSameRun(steps[0].From) }) {
		ws.remarks.Add(plan.Caution(plan.TypeRollback,
			"different runs have last changed these manifests, so their earlier revisions may never have run together"))
	}
	return planSteps(ctx, ws, steps, destinations, r.options.Plan)
}

// findFixedRevision returns the revision that a manifest must return to, or 0 for the default.
func (r *Rollback) findFixedRevision(histories []*history.History, i int) int {
	isOpen := func(past *history.History) bool { return !rollback.Timeline(past.Revisions).IsRolledBack() }
	switch {
	case r.current != nil: // a second plan must not choose another revision
		return r.current.steps[i].To.Number
	case !isOpen(histories[i]) && slices.ContainsFunc(histories, isOpen): // the rollback only has to finish the others
		return rollback.Timeline(histories[i].Revisions).Current().RollbackTo
	}
	return r.own.To
}

// orderStages orders the manifests as an apply does. The tazuna.yaml decides if it has a manifest, and otherwise the
// last run.
func (r *Rollback) orderStages() []order.Stage {
	if len(r.manifests) == 1 {
		return nil
	}
	declared := r.file.File.Dependencies()
	var stages []order.Stage
	for _, s := range r.current.steps {
		after, isDeclared := declared[s.Manifest]
		if !isDeclared {
			after = s.From.Settings.DependsOn
		}
		stages = append(stages, order.Stage{Manifest: s.Manifest, After: after})
	}
	return stages
}
