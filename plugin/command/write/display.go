package write

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// display implements run.Observer with the streams of the process. With -o events, it
// prints everything as events on stdout.
type display struct {
	env      *cli.Env
	view     *views.Options
	progress *progressOptions
	// prunes is the value of --prune.
	prunes   bool
	isDryRun bool
	// selects offers the answer "select". except has the objects that the user has switched off.
	selects bool
	except  map[object.Ref]bool
}

func (d *display) streamsEvents() bool { return d.view.Output.Value == views.OutputEvents }

// drawsTable reports whether the progress is a table, which ends with the cause of each failure.
func (d *display) drawsTable() bool { return !d.streamsEvents() && d.progress.drawsTable(d.env) }

// showRun shows a planned run with showPlan, unless the user may not start it.
func (d *display) showRun(ctx context.Context, r run.Run, showPlan func(context.Context, *plan.Review) error) error {
	if r.IsForbidden() {
		return nil
	}
	err := showPlan(ctx, r.Review())
	if err == nil {
		d.reportUnfinishedRuns(r.Review())
	}
	return err
}

func (d *display) showPlan(ctx context.Context, p *plan.Review) error {
	report := d.view.Report(d.env, p)
	if d.streamsEvents() {
		return d.streamPlan(p, report)
	}
	if err := d.view.Print(ctx, d.env, report); err != nil {
		return err
	}
	if d.view.IsBrief(d.env) {
		d.noteDeletions(p)
	}
	return nil
}

func (d *display) streamPlan(p *plan.Review, report *report.Plan) error {
	d.view.PrintMessages(d.env, report)
	views.NoteFindings(d.env, report)
	w, err := d.progress.writer(d.env, d.view.Output.Value)
	if err != nil {
		return err
	}
	for i, r := range report.Objects {
		if r.Op != plan.OpNone {
			w.write(progress.Event{
				Time:     d.env.Clock.Now(),
				Type:     progress.EventPlanned,
				Manifest: r.Manifest,
				Total:    len(p.Objects),
				Object:   eventObject(p.Objects[i].Ref),
				Op:       r.Op,
				Reason:   r.Reason,
			})
		}
	}
	return nil
}

// noteDeletions prints notes about the consequences of deletions, which the table
// doesn't show.
func (d *display) noteDeletions(p *plan.Review) {
	for _, o := range p.Objects {
		if !o.IsRemovedFromFiles() {
			continue
		}
		for _, text := range o.Findings.Messages() {
			d.env.Note("note: %s: %s", o.Ref, text)
		}
	}
}

// reportUnfinishedRuns reports records whose last run didn't end. The current run continues it.
func (d *display) reportUnfinishedRuns(p *plan.Review) {
	for _, m := range p.Manifests {
		if m.Record != nil && m.Record.LastRun.Result == state.ResultInterrupted {
			d.reportInterruptedRollback(p, m.Name)
		}
		if m.Record == nil || m.Record.LastRun.Result != state.ResultRunning {
			continue
		}
		begun := 0
		for _, e := range m.Record.Entries {
			if e.ContentHash == "" {
				begun++
			}
		}
		started := ""
		if begun == 1 {
			started = " 1 object was started but not confirmed."
		} else if begun > 1 {
			started = fmt.Sprintf(" %d objects were started but not confirmed.", begun)
		}
		last := m.Record.LastRun
		d.env.Note("Manifest %s: the last run (%s by %s@%s, %s) was killed or is still running.%s This run continues from there.",
			m.Name, last.Operation, last.User, last.Host, last.Time.UTC().Format("2006-01-02 15:04:05Z"), started)
	}
}

// reportInterruptedRollback says which objects of a manifest have the version of the files.
func (d *display) reportInterruptedRollback(p *plan.Review, manifest string) {
	var same, different []string
	for _, o := range p.Objects {
		if o.Manifest != manifest || o.Live == nil || o.IsRemovedFromFiles() {
			continue
		}
		if o.Op == plan.OpNone {
			same = append(same, o.Ref.String())
		} else {
			different = append(different, o.Ref.String())
		}
	}
	list := func(all []string) string { return cmp.Or(strings.Join(all, ", "), "none") }
	d.env.Note("Manifest %s: the rollback of an earlier run was interrupted.\n  With the version of the files: %s\n  With another version: %s",
		manifest, list(same), list(different))
}
