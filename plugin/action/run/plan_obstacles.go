package run

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Judge adds the effects and the obstacles to the plan of diff or plan. With a selection, they are those of a run that
// only applies the selected objects.
func (p *ReleasePlan) Judge(ctx context.Context, only report.Selection, command obstacle.Command) error {
	facts := p.describeFacts(ctx, command)
	selected, err := p.compared.addEffects(ctx, p.findEffects, only)
	if err != nil {
		return err
	}
	if command == obstacle.Save {
		toLock := listByName(p.Plan.Manifests, p.Plan.FindChangedManifests())
		missing, err := findMissingRights(ctx, p.compared, askForRights(ctx, p.compared, toLock, readRights(p.Plan.Objects)), true)
		if err != nil {
			return err
		}
		facts.Known = slices.Concat(facts.Known, missing, p.compared.findBusyLocks(ctx, toLock))
	}
	p.Review.Operation = "apply"
	p.Review.Obstacles = p.foresee(ctx, only, facts, obstacle.Find(selected, facts))
	return ctx.Err()
}

// describeFacts returns what the files and the records say about a run of the plan.
func (p *ReleasePlan) describeFacts(ctx context.Context, command obstacle.Command) obstacle.Facts {
	flags := p.inputs.options.listUnusedFlags()
	if p.compared.conn.loaded.File.IsBuiltIn { // packages install has no other one
		flags = slice.Filter(flags, func(flag plan.Remedy) bool { return flag == plan.ForceConflicts })
	}
	return obstacle.Facts{Command: command, Known: slices.Concat(p.compared.findFreezes(ctx), p.wrongTargets), Flags: flags}
}

// foresee adds the obstacles that the advised flags cause, such as the downtime of --recreate. It plans the files
// with these flags, until they need no further one.
func (p *ReleasePlan) foresee(ctx context.Context, only report.Selection, facts obstacle.Facts, found plan.Obstacles) plan.Obstacles {
	o := p.inputs.options
	var given []plan.Remedy
	for flags := found.Lasting().ListPlanFlags(); len(flags) > 0; {
		given = slices.Concat(given, flags)
		o = o.withFlags(flags)
		next, err := p.findObstaclesWith(ctx, o, only, facts)
		if err != nil {
			p.Review.Findings.Add(plan.NotChecked(plan.TypeComparison, "not checked: whether the advised flags are enough: %v", err))
			break
		}
		found = obstacle.Extend(found, next, given)
		flags = next.Lasting().ListPlanFlags()
	}
	return found
}

// findObstaclesWith plans again with other options.
func (p *ReleasePlan) findObstaclesWith(
	ctx context.Context, o Options, only report.Selection, first obstacle.Facts,
) (found plan.Obstacles, err error) {
	loader := p.compared.conn.loader
	err = loader.WithoutNotices(func() error {
		next, err := p.planWith(ctx, o)
		if err != nil {
			return err
		}
		selected, err := next.compared.addEffects(ctx, next.findEffects, only)
		if err != nil {
			return err
		}
		facts := next.describeFacts(ctx, first.Command)
		facts.IsAtomic = first.IsAtomic
		found = obstacle.Find(selected, facts)
		return nil
	})
	return found, err
}

// planWith uses the same inputs, unless the new flags change them, or the new plan has a reason of buildAndPlan.
func (p *ReleasePlan) planWith(ctx context.Context, o Options) (*ReleasePlan, error) {
	in := *p.inputs
	added := sets.New(in.options.listUnusedFlags()...).Delete(o.listUnusedFlags()...)
	if sets.New(plan.ForceConflicts, plan.Recreate, plan.RemoveAdded, plan.PruneDependents).IsSuperset(added) {
		in.options = o
		in.settings.Policy = Options{Choices: Choices{Plan: in.settings.Policy}}.withFlags(added.UnsortedList()).Plan
		next, err := in.planAndReview(ctx)
		if err != nil || !p.files.needsAnotherBuild(next.Plan) {
			return next, err
		}
	}
	return planFiles(ctx, p.compared.conn.loader, o)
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
