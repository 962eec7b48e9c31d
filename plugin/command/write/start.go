package write

import (
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
)

// Start plans a run, shows it, asks and executes it. It also returns an error if events are
// missing in the stream on stdout.
func (o *Options) Start(ctx context.Context, env *cli.Env, plan func(*input.Loader) (run.Run, error)) error {
	o.chooseLogs(env)
	if err := o.chooseLimits(env); err != nil {
		return err
	}
	defer cli.DelayGC()()
	r, err := plan(env.Loader())
	if err != nil {
		return err
	}
	d := o.displayIn(env)
	d.selects = o.selected != nil && o.Apply.Saved == nil
	r, err = o.review(ctx, r, d)
	if err == nil {
		err = d.execute(ctx, r)
	}
	return errors.Join(err, env.EventsErr)
}

// chooseLogs decides how much of the Pods' logs a run prints.
func (o *Options) chooseLogs(env *cli.Env) {
	isStored := !cli.IsTerminal(env.ErrOut) || host.IsCI(env.Getenv) // a stored log could keep a token for ever
	isWatched := !isStored && o.progress.progress != progressNone
	o.Run.StreamsEvents = o.View.Output.Value == views.OutputEvents
	o.Run.FollowsHookLogs = o.logs != nil && o.Run.Apply.CollectLogs && (o.logs.Changed || isWatched)
	o.Run.Apply.OmitsLogTail = host.IsCI(env.Getenv) && (o.logs == nil || !o.logs.Changed)
	o.Run.Undo.Apply.OmitsLogTail = o.Run.Apply.OmitsLogTail
}

// review shows a run and asks for confirmation. It returns the run that the user has confirmed,
// which may leave objects out.
func (o *Options) review(ctx context.Context, r run.Run, d *display) (run.Run, error) {
	for {
		err := d.showRun(ctx, r, d.showPlan)
		if err != nil {
			return r, err
		}
		if o.Run.Agreed {
			return r, nil
		}
		if back, ok := r.(*run.Rollback); ok {
			withSecrets, err := d.offerSecrets(ctx, back)
			if err != nil {
				return nil, err
			}
			if withSecrets != nil {
				r = withSecrets
				continue
			}
		}
		ask := d.confirm
		if r.Question() == "" {
			ask = d.offerSelection
		}
		except, err := ask(ctx, r)
		if err != nil {
			return r, err
		}
		if except == nil {
			return r, nil
		}
		r, err = r.Without(ctx, except)
		if err != nil {
			return nil, err
		}
	}
}

// ApplyFiles is Start for an apply.
func (o *Options) ApplyFiles(ctx context.Context, env *cli.Env) error {
	return o.Start(ctx, env, func(loader *input.Loader) (run.Run, error) { return run.PlanApply(ctx, loader, o.Run, o.Apply) })
}

// Destroy deletes the objects in the records.
func (o *Options) Destroy(ctx context.Context, env *cli.Env, noHooks bool) error {
	o.View.Destroys = true
	return o.Start(ctx, env, func(loader *input.Loader) (run.Run, error) {
		r, err := run.PlanDestroy(ctx, loader, o.Run, noHooks)
		if err != nil {
			return nil, err
		}
		for _, rec := range r.Unrecorded() {
			env.Note("Manifest %s %s: nothing to destroy%s.", rec.Manifest, records.DescribeLack(rec), r.SuggestHelm(ctx, rec))
		}
		return r, nil
	})
}
