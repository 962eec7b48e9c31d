package command

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

// isOver reports whether a watch has nothing more to wait for.
func (o *statusOptions) isOver(s *record.Status) bool {
	awaitsHelm := slices.ContainsFunc(s.Manifests, func(m facts.ManifestStatus) bool {
		return m.Helm.IsUndeployed() && m.Record.LastRun.Result == state.ResultRunning
	})
	return !o.follow && s.Ready == s.Total && (!awaitsHelm || !o.exitCode)
}

// watchLines prints the status, and then its changes. It returns the last status.
func (o *statusOptions) watchLines(
	ctx context.Context, env *cli.Env, set *inspect.Set, last *record.Status,
) (*record.Status, error) {
	err := o.print(env, set, last)
	wasLost := false
	set.Drift = false
	if err == nil && !o.isOver(last) {
		err = set.FollowStatus(ctx, o.timeout, func(found []facts.ManifestStatus, connectionErr error) (bool, error) {
			noteConnection(env, wasLost, connectionErr)
			wasLost = connectionErr != nil
			if wasLost {
				return false, nil
			}
			before := last
			last = newStatusResult(set, found)
			options, err := env.PrintOptions()
			if err == nil {
				err = last.PrintChanged(options, before)
			}
			return o.isOver(last), err
		})
	}
	if err == nil {
		env.Note("%d of %s ready", last.Ready, wording.Count(last.Total, "object"))
	}
	return last, printers.IgnoreClosed(err)
}

func noteConnection(env *cli.Env, wasLost bool, connectionErr error) {
	switch {
	case connectionErr != nil && !wasLost:
		env.Warn("the status is out of date, reconnecting: " + connectionErr.Error())
	case connectionErr == nil && wasLost:
		env.Note("Connected again.")
	}
}

// watchScreen redraws the status until the watch is over or the user quits. Then it prints and returns the
// last status.
func (o *statusOptions) watchScreen(
	ctx context.Context, env *cli.Env, set *inspect.Set, last *record.Status,
) (*record.Status, error) {
	if o.isOver(last) {
		return last, o.print(env, set, last)
	}
	watching, quit := context.WithCancel(ctx)
	defer quit()
	screen := env.ShowScreen(nil, quit)
	watch := &record.Watch{}
	watch.Show(o.newOverview(set, last))
	err := screen.Show(watch)
	var lastErr error
	if err == nil {
		err = set.FollowStatus(watching, o.timeout, func(found []facts.ManifestStatus, connectionErr error) (bool, error) {
			lastErr = connectionErr
			if connectionErr == nil {
				last = newStatusResult(set, found)
			}
			view := o.newOverview(set, last)
			if connectionErr != nil {
				view.Lost = env.Masker(false).Scrub(connectionErr.Error())
			}
			watch.Show(view)
			return o.isOver(last), screen.Show(watch)
		})
	}
	if watching.Err() != nil { // ctx has no error after q
		err = ctx.Err()
		if err == nil {
			err = lastErr
		}
	}
	closeErr := screen.Close()
	printErr := o.print(env, set, last)
	if err != nil {
		return last, err
	}
	if closeErr != nil {
		return last, closeErr
	}
	return last, printErr
}
