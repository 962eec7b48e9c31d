package packages

import (
	"context"
	"fmt"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

type devAction func(context.Context, printers.Options) error

// findAction returns nil for a key without a meaning.
func (s *devSession) findAction(key progress.Key) devAction {
	return map[progress.Key]devAction{
		'b': s.debugFailedHook,
		'u': s.printQueues,
		's': s.printSnapshots,
		'v': s.printValues,
		'r': s.printObjects,
		'l': s.printLog,
	}[key]
}

func (s *devSession) debugFailedHook(ctx context.Context, to printers.Options) error {
	number := s.save.FindFailedRun()
	if number == 0 {
		s.env.Note("No hook run has failed in save %d.", s.save.Number)
		return nil
	}
	runs, err := s.runtime.Runs(ctx, s.save.Instance, number)
	if err != nil {
		return err
	}
	if len(runs.Items) == 0 {
		return fmt.Errorf("run %d is no longer recorded: save a file to run the hook again", number)
	}
	options := replayOptions{of: s.lint.of, hooks: s.lint.hooks}
	options.of.bundle = s.sources // a debugger shows the files that the user edits
	options.hooks.debug = debugOn
	replay, err := options.replay(ctx, s.env, runs.Items[0])
	if err != nil {
		return err
	}
	return packageprinters.Replay(replay, to)
}

func (s *devSession) printQueues(ctx context.Context, to printers.Options) error {
	queues, err := s.runtime.Queues(ctx, s.save.Instance)
	if err != nil {
		return err
	}
	return packageprinters.Queues(queues, to)
}

func (s *devSession) printSnapshots(ctx context.Context, to printers.Options) error {
	snapshots, err := s.runtime.Snapshots(ctx, s.save.Instance)
	if err != nil {
		return err
	}
	return packageprinters.Snapshots(*snapshots, to)
}

func (s *devSession) printValues(ctx context.Context, to printers.Options) error {
	instance, err := s.runtime.Instance(ctx, s.save.Instance)
	if err != nil {
		return err
	}
	return packageprinters.PrintValues(report.ValuesOf(instance), to)
}

func (s *devSession) printObjects(ctx context.Context, _ printers.Options) error {
	stream, err := s.runtime.Render(ctx, s.save.Instance)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(s.env.Text(), stream)
	return err
}

// printLog prints the timeline of the last save, and its complete verdict.
func (s *devSession) printLog(ctx context.Context, to printers.Options) error {
	logs, err := readDevLogs(ctx, s.runtime, s.save.Instance, journal.Query{Since: s.save.Time.Truncate(time.Second)})
	if err != nil {
		return err
	}
	if err := packageprinters.Timeline(logs.Items, to); err != nil {
		return err
	}
	return packageprinters.Verdict(s.save, to)
}
