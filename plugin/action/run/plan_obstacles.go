package run

import (
	"context"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Review adds the effects and the obstacles to the plan of diff or plan. With a selection, they are those of a run that
// only applies the selected objects.
func (p *ReleasePlan) Review(ctx context.Context, only report.Selection, command obstacle.Command) error {
	facts := p.describeFacts(ctx, command)
	if err := p.findEffects(ctx, only); err != nil {
		return err
	}
	if command == obstacle.Save {
		toLock := listByName(p.Plan.Manifests, p.Plan.FindChangedManifests())
		missing, err := findMissingRights(ctx, p.compared, askForRights(ctx, p.compared, toLock), true)
		if err != nil {
			return err
		}
		facts.Known = slices.Concat(facts.Known, missing, p.compared.findBusyLocks(ctx, toLock))
	}
	p.Plan.Operation = "apply"
	p.Plan.Obstacles = p.foresee(ctx, only, facts, obstacle.Find(report.SelectObjects(p.Plan, only), facts))
	return ctx.Err()
}

// describeFacts returns what the files and the records say about a run of the plan.
func (p *ReleasePlan) describeFacts(ctx context.Context, command obstacle.Command) obstacle.Facts {
	flags := p.options.listUnusedFlags()
	if p.compared.conn.loaded.File.IsBuiltIn { // packages install has no other one
		flags = slice.Filter(flags, func(flag plan.Remedy) bool { return flag == plan.ForceConflicts })
	}
	return obstacle.Facts{Command: command, Known: slices.Concat(p.compared.findFreezes(ctx), p.wrongTargets), Flags: flags}
}

// foresee adds the obstacles that the advised flags cause, such as the downtime of --recreate. It plans the files
// with these flags, until they need no further one.
func (p *ReleasePlan) foresee(ctx context.Context, only report.Selection, facts obstacle.Facts, found plan.Obstacles) plan.Obstacles {
	o := p.options
	var given []plan.Remedy
	for flags := found.Lasting().ListPlanFlags(); len(flags) > 0; {
		given = slices.Concat(given, flags)
		o = o.withFlags(flags)
		next, err := p.findObstaclesWith(ctx, o, only, facts)
		if err != nil {
			p.Plan.Findings.Add(plan.NotChecked(plan.TypeComparison, "not checked: whether the advised flags are enough: %v", err))
			break
		}
		found = obstacle.Extend(found, next, given)
		flags = next.Lasting().ListPlanFlags()
	}
	return found
}

// findObstaclesWith plans the files again with other options.
func (p *ReleasePlan) findObstaclesWith(
	ctx context.Context, o Options, only report.Selection, first obstacle.Facts,
) (found plan.Obstacles, err error) {
	loader := p.compared.conn.loader
	err = loader.WithoutNotices(func() error {
		next, err := Plan(ctx, loader, o.Source, o.Plan)
		if err != nil {
			return err
		}
		if err := next.findEffects(ctx, only); err != nil {
			return err
		}
		facts := next.describeFacts(ctx, first.Command)
		facts.IsAtomic = first.IsAtomic
		found = obstacle.Find(report.SelectObjects(next.Plan, only), facts)
		return nil
	})
	return found, err
}

// listUnusedFlags returns the flags that lift obstacles, and that the user hasn't given.
func (o Options) listUnusedFlags() (flags []plan.Remedy) {
	for flag, isGiven := range o.listSwitches() {
		if !*isGiven {
			flags = append(flags, flag)
		}
	}
	if !ptr.Deref(o.Plan.RemoveAdded, false) {
		flags = append(flags, plan.RemoveAdded)
	}
	return flags
}

// withFlags returns the options with some results of listUnusedFlags.
func (o Options) withFlags(flags []plan.Remedy) Options {
	for flag, isGiven := range o.listSwitches() {
		*isGiven = *isGiven || slices.Contains(flags, flag)
	}
	if slices.Contains(flags, plan.RemoveAdded) {
		o.Plan.RemoveAdded = new(true)
	}
	return o
}

func (o *Options) listSwitches() map[plan.Remedy]*bool {
	return map[plan.Remedy]*bool{
		plan.ForceConflicts:  &o.Plan.ForceConflicts,
		plan.Recreate:        &o.Plan.Recreate,
		plan.Adopt:           &o.Plan.AdoptApplied,
		plan.Prune:           &o.Plan.Prune,
		plan.PruneProtected:  &o.Plan.PruneProtected,
		plan.PruneDependents: &o.Plan.PruneDependents,
		plan.ChangeNamespace: &o.Plan.ChangeNamespace,
		plan.AllowEmptyFiles: &o.Source.AllowEmptyFiles,
	}
}
