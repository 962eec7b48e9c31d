package packages

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Hooks prints a table with a row for each binding of a hook. It also lists the
// files under hooks/ that aren't hooks.
func Hooks(l *report.HookList, o printers.Options) error {
	p := newPrinter(o)
	t := &printers.Table{Header: []string{"Hook", "Type", "Binding", "Name", "Order", "Queue", "Trigger"}}
	for _, h := range l.Hooks {
		for _, b := range h.Bindings {
			order := ""
			if b.Order != nil {
				order = strconv.FormatInt(*b.Order, 10)
			}
			t.Add(printers.Cell{Text: h.ID}, printers.Cell{Text: h.Type}, printers.Cell{Text: b.Type},
				printers.Cell{Text: b.Name}, printers.Cell{Text: order}, printers.Cell{Text: b.Queue}, printers.Cell{Text: describeBinding(h, b)})
		}
	}
	t.Ditto()
	if len(t.Rows) > 0 {
		p.Table(t)
	}
	for _, file := range l.Checks {
		p.Line(printers.CleanCell(file), " validates settings")
	}
	for _, id := range l.Ready {
		p.Line(printers.CleanCell(id), " reports whether the instance is ready")
	}
	for _, s := range l.Skipped {
		p.Text(printers.Paint(p.Paint.Comment, "# "+printers.CleanCell(s.File)+" isn't a hook: "+printers.CleanCell(s.Reason)))
	}
	if len(l.Hooks)+len(l.Checks)+len(l.Ready) == 0 {
		p.Line("No hooks.")
	}
	return p.Flush()
}

// describeBinding describes a binding on one line.
func describeBinding(h report.Hook, b report.Binding) string {
	var parts []string
	if b.Crontab != "" {
		parts = append(parts, b.Crontab)
	}
	if b.Objects != "" {
		parts = append(parts, b.Objects)
	}
	if len(b.Events) > 0 {
		parts = append(parts, "on "+strings.Join(b.Events, "/"))
	}
	if b.Resynchronization != "" {
		parts = append(parts, "repeated every "+b.Resynchronization)
	}
	if h.MinInterval != "" && (b.Crontab != "" || b.Objects != "") {
		parts = append(parts, fmt.Sprintf("at most %d every %s", h.Burst, h.MinInterval))
	}
	return strings.Join(parts, "; ")
}

// HookRuns prints the results of each hook run: changes of values and objects,
// metrics, output and errors.
func HookRuns(r *report.HookRuns, o printers.Options) error {
	p := newPrinter(o)
	for _, run := range r.Runs {
		p.Part()
		if err := p.hookRun(run); err != nil {
			return fmt.Errorf("print the run of %s: %w", run.Hook, err)
		}
	}
	for _, id := range r.NotRun {
		p.Part()
		p.Line(printers.Paint(p.Paint.Warn, "Not run: "), printers.CleanCell(id))
	}
	if len(r.Runs) == 0 {
		p.Line("No hook runs.")
	}
	for _, ready := range r.Ready {
		p.Part()
		p.Text(p.readiness(ready))
	}
	return p.Flush()
}

func (p *printer) hookRun(run report.HookRun) error {
	p.Line(printers.Paint(p.Paint.Header, "Hook "+printers.CleanCell(run.Hook)), " (", printers.CleanCell(run.Binding), ")")
	p.written("out", run.Stdout)
	p.written("err", run.Stderr)
	if run.ChangedValues() {
		if err := p.bodies("@@ values @@", run.ValuesBefore, run.ValuesAfter); err != nil {
			return err
		}
	}
	for _, change := range run.Objects {
		what := printers.Title(change.Kind, change.Name, change.APIVersion, change.Namespace)
		if p.Options.Terminal {
			what = p.Options.Names.Object(printers.NewRef(change.APIVersion, change.Kind, change.Namespace, change.Name))
		}
		err := p.bodies("@@ "+printers.CleanCell(change.Operation)+" "+what+" @@", change.Before, change.After)
		if err != nil {
			return err
		}
	}
	for _, m := range run.Metrics {
		p.Line("  metric ", printers.CleanCell(metricText(m)))
	}
	for _, note := range run.Notes {
		p.Note(printers.CleanParagraph(note, "    "))
	}
	switch {
	case run.Error != "" && run.Allowed:
		p.Text("  ", printers.Paint(p.Paint.Warn, "failed (allowed): "), printers.CleanParagraph(run.Error, "    "))
	case run.Error != "":
		p.Text("  ", printers.Paint(p.Paint.Bad, "failed: "), printers.CleanParagraph(run.Error, "    "))
	case !run.ChangedValues() && len(run.Objects) == 0 && len(run.Metrics) == 0:
		p.Note("changes nothing")
	}
	return nil
}

func (p *printer) readiness(r report.Readiness) string {
	if r.Ready {
		return printers.CleanCell(r.Hook) + ": " + printers.Paint(p.Paint.Good, "ready")
	}
	return printers.CleanCell(r.Hook) + ": " + printers.Paint(p.Paint.Warn, "not ready: ") + printers.CleanParagraph(r.Message, "    ")
}

// written prints the output of a hook with the name of the stream in front of each
// line.
func (p *printer) written(stream, text string) {
	text = strings.TrimRight(text, "\n")
	if text != "" {
		p.Line("  ", stream, "| ", printers.CleanParagraph(formatHookOutput(text), "  "+stream+"| "))
	}
}

// bodies prints a heading and the diff of two objects.
func (p *printer) bodies(heading string, before, after map[string]any) error {
	p.Line(printers.Paint(p.Paint.Header, heading))
	was, is, err := printers.EncodePair(planreport.Object{Before: before, After: after})
	if err != nil {
		return err
	}
	rs := printers.NewRows(was.Lines, is.Lines, linediff.Compare(was.Lines, is.Lines), p.Options.Context)
	printers.MarkChanges(rs)
	for _, r := range rs {
		p.DiffRow(r)
	}
	if len(rs) == 0 {
		p.Note("nothing changes")
	}
	return nil
}

// metricText formats a metric as NAME{LABEL="VALUE"} ACTION VALUE.
func metricText(m report.Metric) string {
	labels := make([]string, 0, len(m.Labels))
	for _, key := range slices.Sorted(maps.Keys(m.Labels)) {
		labels = append(labels, fmt.Sprintf("%s=%q", key, m.Labels[key]))
	}
	text := m.Name
	if len(labels) > 0 {
		text += "{" + strings.Join(labels, ",") + "}"
	}
	if m.Action == "expire" {
		return "expire group " + m.Group
	}
	text += " " + m.Action + " " + strconv.FormatFloat(m.Value, 'g', -1, 64)
	if m.Group != "" {
		text += " (group " + m.Group + ")"
	}
	return text
}
