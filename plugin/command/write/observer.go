package write

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Replanning implements run.Observer.
func (d *display) Replanning(manifest string) {
	d.env.Note("Another run has changed the record of manifest %s: comparing again.", manifest)
}

// Replanned implements run.Observer.
func (d *display) Replanned(ctx context.Context, p *plan.Review) error {
	d.env.Note("The plan has changed since it was shown.")
	return d.showPlan(ctx, p)
}

// ConfirmInterrupt implements run.Observer. Without an answer, the rollback waits as usual.
func (d *display) ConfirmInterrupt(ctx context.Context) bool {
	answer, err := d.env.Prompt(ctx, "Interrupt that run, if it only waits for its objects? [y/N] ")
	return err == nil && cli.CheckAnswer(answer) == nil
}

// HookDone implements run.Observer.
func (d *display) HookDone(release string, event helm.Event, hooks ...object.Ref) {
	if len(hooks) == 1 {
		d.env.Note("hook %s of release %s: %s is done", event, release, hooks[0])
		return
	}
	d.env.Note("hooks %s of release %s: %s are done", event, release, wording.List(hooks, len(hooks)))
}

// HookLogged implements run.Observer.
func (d *display) HookLogged(line run.LogLine) { d.printLog(line) }

func (d *display) printLog(line run.LogLine) { d.env.Note("log %s: %s", line.Source, line.Text) }

// TestPassed implements run.Observer.
func (d *display) TestPassed(test string) { d.env.Note("test passed: %s", test) }

// Begin implements run.Observer.
func (d *display) Begin(isUndo bool) (receive func(apply.Event), end func(), err error) {
	if isUndo {
		d.env.Note("The run failed: rolling back its changes (--atomic).")
	}
	w, err := d.progress.writer(d.env, d.view.Output.Value)
	if err != nil {
		return nil, nil, err
	}
	w.explains = d.view.Explains()
	w.reasonsShown = d.view.ShowsReasons(d.env)
	return func(e apply.Event) {
		if e.Type != apply.EventEnded || !w.stream { // a stream gets its only end from streamEnd
			w.receive(e)
		}
	}, w.close, nil
}

// Ended implements run.Observer. It prints the last line of a run. In a log, scripts find the usual outcomes
// even if their count is 0.
func (d *display) Ended(phase run.Phase) {
	for _, line := range phase.Logs {
		d.printLog(line)
	}
	c := phase.Counts
	var parts []string
	add := func(n int, words string, isUsual bool) {
		if n > 0 || (isUsual && !d.drawsTable()) {
			parts = append(parts, fmt.Sprintf("%d %s", n, words))
		}
	}
	add(c.Created, "created", true)
	add(c.Updated-c.Adopted, "updated", true)
	add(c.Replaced, "replaced", true)
	add(c.Deleted, "deleted", true)
	add(c.Unchanged, "unchanged", true)
	add(c.Refused, "refused", true)
	add(c.Failed, "failed", true)
	add(c.Skipped, "skipped", true)
	add(c.Adopted, "adopted", false)
	add(c.Kept, "kept", false)
	add(c.Left, "unfinished", false)
	add(len(phase.Plan.Leftover), "left over", false)
	add(phase.Plan.OmittedChanges(), "not selected", false)
	d.env.Note("%s", cmp.Or(strings.Join(parts, ", "), "No object was changed."))
}

// streamEnd only prints the last events for -o events, because
// otherwise the plan and the progress have shown everything.
func (d *display) streamEnd(events []apply.Event) error {
	if !d.streamsEvents() {
		return nil
	}
	w, err := d.progress.writer(d.env, d.view.Output.Value)
	if err != nil {
		return err
	}
	for _, e := range events {
		w.receive(e)
	}
	return nil
}
