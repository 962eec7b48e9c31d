package write

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

// ApplyEach plans all environments, asks once, and applies them one after the other.
func (o *Options) ApplyEach(ctx context.Context, env *cli.Env, names []string) error {
	o.chooseLogs(env)
	defer cli.DelayGC()()
	runs := make([]*run.Apply, len(names))
	showsReasons := o.View.ShowsReasons(env)
	all := environments.RunEach(env, names, func(i int, env *cli.Env) (err error) {
		options := o.Run
		options.Source.Environment = names[i]
		runs[i], err = run.PlanApply(ctx, env.Loader(), options, o.Apply)
		if err != nil {
			return err
		}
		return host.Shorten(runs[i].Obstacle(), host.Seen{Reasons: showsReasons})
	})
	if err := o.showEach(ctx, env, all, runs); err != nil {
		return err
	}
	if err := environments.JoinFailures(ctx, all); err != nil {
		o.storeRejections(ctx, all, runs)
		return fmt.Errorf("%w\nno environment was changed", err)
	}
	q := askForEach(names, runs)
	if q.text != "" && !o.Run.Agreed {
		answer, err := q.ask(ctx, env, "")
		if err != nil {
			return err
		}
		if err := q.checkAnswer(answer); err != nil {
			return err
		}
	}
	return o.executeEach(ctx, env, all, runs)
}

// storeRejections stores a failed revision in each environment whose server has rejected a confirmed run.
func (o *Options) storeRejections(ctx context.Context, all []environments.Outcome, runs []*run.Apply) {
	for i, r := range runs {
		if r != nil && o.Run.Agreed {
			views.PrintRemarks(all[i].Env, r.StoreRejection(ctx))
		}
	}
}

// planKeeper is a display that keeps the plan, so that it can be printed together with others.
type planKeeper struct {
	*display
	report **report.Plan
}

func (k planKeeper) showPlan(ctx context.Context, p *plan.Review) error {
	if k.streamsEvents() {
		return k.display.showPlan(ctx, p)
	}
	*k.report = k.view.Report(k.env, p)
	if k.view.IsBrief(k.env) {
		k.noteDeletions(p)
	}
	return nil
}

// showEach shows the plans of all environments. A run is nil if its environment has failed.
func (o *Options) showEach(ctx context.Context, env *cli.Env, all []environments.Outcome, runs []*run.Apply) error {
	plans := make([]*report.Plan, len(runs))
	for i, r := range runs {
		if r == nil {
			continue
		}
		keeper := planKeeper{o.displayIn(all[i].Env), &plans[i]}
		if err := keeper.showRun(ctx, r, keeper.showPlan); err != nil {
			return err
		}
	}
	if o.View.Output.Value == views.OutputEvents {
		return nil
	}
	return environments.PrintPlans(ctx, env, &o.View, all, plans)
}

func (o *Options) displayIn(env *cli.Env) *display {
	return &display{env: env, view: &o.View, progress: &o.progress, prunes: o.Run.Plan.Prune, isDryRun: o.Run.DryRun}
}

// askForEach returns the question for all runs that write. Without such a run, it has no text.
func askForEach(names []string, runs []*run.Apply) question {
	var places []string
	warnings := sets.New[string]()
	for i, r := range runs {
		if r.Question() != "" {
			places = append(places, fmt.Sprintf("%s (context %q)", names[i], r.Plan().Context.Context))
			warnings.Insert(r.ListWarnings()...)
		}
	}
	if len(places) == 0 {
		return question{}
	}
	return question{text: "Apply these changes to " + strings.Join(places, ", then "), warnings: sets.List(warnings)}
}

// executeEach executes the runs in their order, until one fails.
func (o *Options) executeEach(ctx context.Context, env *cli.Env, all []environments.Outcome, runs []*run.Apply) error {
	states := make([]environmentState, len(runs))
	for i := range states {
		states[i].name = all[i].Name
	}
	for i, r := range runs {
		own := &all[i]
		if !o.Run.DryRun && o.View.Output.Value != views.OutputEvents {
			env.Note("== Environment %s (%d of %d)", own.Name, i+1, len(all))
		}
		d := o.displayIn(own.Env)
		result, err := r.Execute(ctx, d)
		states[i].finish(r.DescribeChanges(), &result.Next, err)
		own.Err = errors.Join(d.printEnd(result, err), own.Env.EventsErr)
		if own.Err != nil {
			return fmt.Errorf("%w\n%s", environments.JoinFailures(ctx, all), describeRollout(states))
		}
	}
	return nil
}
