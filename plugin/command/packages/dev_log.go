package packages

import (
	"context"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/verdict"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

// devLog is the display off a terminal: a timeline in which each save ends with its verdict.
type devLog struct {
	env        *cli.Env
	runtime    debug.Client
	transcript verdict.Transcript
	lastLine   uint64
	notes      []string
}

func (d *devLog) update(ctx context.Context, save report.Save) error {
	for _, note := range save.Notes {
		if !slices.Contains(d.notes, note) {
			d.env.Note("note: %s", note)
		}
	}
	d.notes = save.Notes
	logs, err := readDevLogs(ctx, d.runtime, save.Instance, journal.Query{After: d.lastLine})
	if err != nil {
		return err
	}
	d.lastLine = logs.Next
	lines, news := d.transcript.Update(save, logs.Items, d.env.Clock.Now())
	if err := printTimeline(d.env, &report.Logs{Items: lines}); err != nil {
		return err
	}
	if news == nil {
		return nil
	}
	return printVerdict(d.env, *news)
}

func (d *devLog) close() error {
	return printTimeline(d.env, &report.Logs{Items: d.transcript.Flush(d.env.Clock.Now())})
}

// readDevLogs returns no lines before the first installation.
func readDevLogs(ctx context.Context, runtime debug.Client, name string, query journal.Query) (*report.Logs, error) {
	logs, err := runtime.Logs(ctx, name, query, 0)
	if isNotFound(err) {
		return &report.Logs{}, nil
	}
	return logs, err
}

func printVerdict(env *cli.Env, save report.Save) error {
	return env.PrintResult(cli.Output{}, save, func(p printers.Options) error {
		return packageprinters.Verdict(save, p)
	})
}

// followTimeline prints new log lines until stop is called.
func (s *devSession) followTimeline(ctx context.Context) (stop func()) {
	name := s.instance.String()
	page := s.guest.Lines.Read(name, journal.Query{})
	ctx, cancel := context.WithCancel(ctx)
	var printing sync.WaitGroup
	printing.Go(func() {
		for ctx.Err() == nil {
			page = s.guest.Lines.Follow(ctx, name, journal.Query{After: page.Next})
			if err := printTimeline(s.env, debug.MaskLogs(s.guest, name, page)); err != nil {
				s.env.Warn(err.Error())
			}
		}
	})
	return func() {
		cancel()
		printing.Wait()
	}
}
