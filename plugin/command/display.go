package command

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// display implements run.Display with the streams of the process. With -o events, it
// prints everything as events on stdout.
type display struct {
	env      *cli.Env
	view     *viewOptions
	progress *progressOptions
	// selects offers the answer "select". except has the objects that the user has switched off.
	selects bool
	except  map[object.Ref]bool
}

func (d *display) streamsEvents() bool { return d.view.output.Value == outputEvents }

// ShowPlan implements run.Display.
func (d *display) ShowPlan(ctx context.Context, p *plan.Plan) error {
	report := d.view.report(p)
	if d.streamsEvents() {
		return d.streamPlan(p, report)
	}
	if err := d.view.print(ctx, d.env, report); err != nil {
		return err
	}
	if d.view.brief(d.env) {
		d.noteDeletions(p)
	}
	return nil
}

func (d *display) streamPlan(p *plan.Plan, report *report.Plan) error {
	for _, w := range report.Warnings {
		d.env.Warn(w)
	}
	noteFindings(d.env, report)
	w, err := d.progress.writer(d.env, d.view.output.Value)
	if err != nil {
		return err
	}
	for i, r := range report.Objects {
		if r.Op != plan.OpNone {
			w.write(progress.Event{
				Time: d.env.Clock.Now(), Type: progress.EventPlanned, Manifest: r.Manifest, Total: len(p.Objects),
				Object: eventObject(p.Objects[i].Ref), Op: r.Op, Reason: r.Reason,
			})
		}
	}
	return nil
}

// noteDeletions prints notes about the consequences of deletions, which the table
// doesn't show.
func (d *display) noteDeletions(p *plan.Plan) {
	for _, o := range p.Objects {
		if !o.Leaves() {
			continue
		}
		for _, text := range o.Notes {
			d.env.Note("note: %s: %s", o.Ref, text)
		}
	}
}

// ShowProgress implements run.Display.
func (d *display) ShowProgress() (receive func(apply.Event), end func(), err error) {
	w, err := d.progress.writer(d.env, d.view.output.Value)
	if err != nil {
		return nil, nil, err
	}
	w.reasonsShown = d.view.showsReasons(d.env)
	return func(e apply.Event) {
		if e.Type != apply.EventEnded || !w.stream { // a stream gets its only end from ShowEnd
			w.receive(e)
		}
	}, w.close, nil
}

// ShowEnd implements run.Display. It only prints events for -o events, because
// otherwise the plan and the progress have shown everything.
func (d *display) ShowEnd(events []apply.Event) error {
	if !d.streamsEvents() {
		return nil
	}
	w, err := d.progress.writer(d.env, d.view.output.Value)
	if err != nil {
		return err
	}
	for _, e := range events {
		w.receive(e)
	}
	return nil
}
