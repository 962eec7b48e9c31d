package write

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// These are the values of --progress.
const (
	ProgressAuto  = "auto"
	progressTable = "table"
	progressLines = "lines"
	progressNone  = "none"
)

// progressOptions configure the display of a run's progress.
type progressOptions struct {
	progress string
}

func (o *progressOptions) addFlags(cmd *cobra.Command, output *cli.Output) {
	flags.For(cmd).StringVar(&o.progress, "progress", ProgressAuto,
		"Progress display: table (redrawn), lines, none, auto (table on a terminal outside of CI, otherwise lines)",
		flags.Output, flags.NotInUndo)
	flag := cmd.Flags().Lookup("output")
	if flag != nil {
		output.Accept(views.OutputEvents)
		flag.Usage += "; events prints each step of the run as a line of JSON"
	}
}

func (o *progressOptions) validate(output string, asks bool) error {
	if !slices.Contains([]string{ProgressAuto, progressTable, progressLines, progressNone}, o.progress) {
		return fmt.Errorf("--progress: wanted auto, table, lines or none, found %q", o.progress)
	}
	if output == views.OutputEvents && asks {
		return errors.New("-o events can't ask for confirmation: use --yes")
	}
	return nil
}

// progressWriter displays the events of a run: as a table, as lines, as a stream of
// JSON, or not at all.
type progressWriter struct {
	// print prints an event. If it is nil, events are ignored.
	print func(progress.Event) error
	// close ends the display. Other code must not write to the terminal before that.
	close func()
	env   *cli.Env
	// stream is set for the JSON stream, which contains every event.
	stream bool
	// reasonsShown is set if the user has seen why the plan refuses objects.
	reasonsShown bool
	// explains is set by --explain.
	explains bool
}

// writer creates the progressWriter for the options.
func (o *progressOptions) writer(env *cli.Env, output string) (*progressWriter, error) {
	w := &progressWriter{env: env, close: func() {}}
	if output == views.OutputEvents {
		w.print = progress.NewEventLines(env.Out).Print
		w.stream = true
		return w, nil
	}
	colors, err := env.Colors(env.ErrOut)
	if err != nil {
		return nil, err
	}
	switch {
	case o.progress == progressNone:
	case o.drawsTable(env):
		w.print, w.close = env.ShowTable(colors)
	default:
		w.print = progress.NewProgress(env.ErrOut, colors).Print
	}
	return w, nil
}

// drawsTable reports whether to draw a table. The default is a table on a terminal outside of CI,
// unless the log of the libraries is printed there too.
func (o *progressOptions) drawsTable(env *cli.Env) bool {
	if o.progress == progressTable {
		return true
	}
	return o.progress == ProgressAuto && env.Redraws(env.ErrOut) && !host.IsCI(env.Getenv)
}

// receive displays an event of package apply.
func (w *progressWriter) receive(e apply.Event) {
	if w.reasonsShown && (e.Op == plan.OpRefuse || e.Op == plan.OpBlocked || e.Op == plan.OpError) {
		e.Reason = run.SeeAbove
	}
	e.IsRoutine = e.IsRoutine && !w.explains
	isShown := !e.Provisional && (!e.IsMinor || w.explains)
	if w.stream || isShown {
		w.write(toProgressEvent(e))
	}
}

// write displays an event. If an event can't be written, the run continues. If the
// events are a stream, the command then fails at its end.
func (w *progressWriter) write(e progress.Event) {
	if w.print == nil {
		return
	}
	e.Environment = w.env.Environment
	e.Reason = w.env.Scrub(e.Reason)
	e.Details = w.scrubLines(e.Details)
	e.Summary = w.scrubLines(e.Summary)
	inspect := e.Inspect
	if inspect != nil {
		e.Inspect = func() []string { return w.scrubLines(inspect()) }
	}
	err := printers.IgnoreClosed(w.print(e))
	if err != nil && w.stream && w.env.EventsErr == nil {
		w.env.EventsErr = fmt.Errorf("some events could not be written: %w", err)
	}
}

func (w *progressWriter) scrubLines(lines []string) []string {
	lines = slices.Clone(lines)
	for i, line := range lines {
		lines[i] = w.env.Scrub(line)
	}
	return lines
}

// toProgressEvent converts an event of package apply for printers.
func toProgressEvent(ev apply.Event) progress.Event {
	out := progress.Event{
		Time:     ev.Time,
		Type:     string(ev.Type),
		Manifest: ev.Manifest,
		Op:       ev.Op,
		Reason:   ev.Reason,
		Details:  ev.Details,
		Inspect:  ev.Inspect,
		Summary:  ev.Summary,
		Stuck:    ev.Stuck,
		IsStall:  ev.IsStall,
		Seconds:  seconds(ev.Elapsed),
		Settled:  ev.Settled,
		Total:    ev.Total,
		Verdict:  string(ev.Verdict),
	}
	out.Differences = ev.Differences
	out.IsSuspended = ev.IsSuspended
	out.IsRoutine = ev.IsRoutine
	if ev.Kind != "" {
		out.Object = eventObject(ev.Ref())
	}
	for _, p := range ev.Pending {
		out.Pending = append(out.Pending, progress.Pending{
			Object:  *eventObject(p.Ref),
			Reason:  p.Reason,
			Seconds: seconds(p.Elapsed),
		})
	}
	if ev.Counts != nil {
		out.Counts = countByOutcome(*ev.Counts)
	}
	return out
}

// seconds converts a duration to seconds, rounded to milliseconds.
func seconds(d time.Duration) float64 {
	return float64(d.Round(time.Millisecond).Milliseconds()) / 1000
}

func eventObject(ref object.Ref) *progress.EventObject {
	return &progress.EventObject{Group: ref.Group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}
}

func countByOutcome(c apply.Counts) map[string]int {
	return map[string]int{
		"created": c.Created, "updated": c.Updated, "replaced": c.Replaced, "deleted": c.Deleted, "unchanged": c.Unchanged,
		"kept": c.Kept, "failed": c.Failed, "refused": c.Refused, "skipped": c.Skipped, "left": c.Left, "adopted": c.Adopted,
	}
}
