package text

import (
	"fmt"

	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Fields prints a plan with one line for each path: verdict, path, live value, desired
// value and authors. The table and the notes follow, as in Report.
func Fields(r *report.Plan, o printers.Options) error {
	p := newPrinter(o)
	for _, obj := range r.WithHooks() {
		hidden := o.ShowIgnored && len(obj.Hidden) > 0
		if obj.Op == plan.OpNone && !hidden && obj.Predecessor == nil {
			continue
		}
		p.heading(printers.HeadingWord(obj), obj)
		p.reason(obj.Reason)
		for _, d := range obj.Differences {
			p.fieldLine(d)
		}
		p.printExplanations(obj)
		p.noteHook(obj)
		if err := p.predecessor(obj); err != nil {
			return fmt.Errorf("print %s: %w", printers.ObjectTitle(obj), err)
		}
		if hidden {
			for _, d := range obj.Hidden {
				p.fieldLine(d)
			}
		}
	}
	if o.Summary {
		p.summary(r)
	}
	p.notes(r)
	return p.Flush()
}

func (p *printer) fieldLine(d plan.Difference) {
	text := fmt.Sprintf("  %-11s %s: %s -> %s",
		d.Verdict, printers.Clean(d.Path), printers.OneLine(d.HasLive, d.Live), printers.OneLine(d.HasDesired, d.Desired))
	comment := p.Options.Comment(d)
	if comment != "" {
		text += "  " + printers.Paint(p.Paint.Comment, "# "+comment)
	}
	p.Line(printers.Paint(p.verdict(d.Verdict), text))
}

// verdict returns the colour of a verdict, or nil.
func (p *printer) verdict(v plan.FieldVerdict) *color.Color {
	switch v {
	case plan.VerdictDrift, plan.VerdictServer:
		return p.Paint.Warn
	case plan.VerdictConflict, plan.VerdictImmutable:
		return p.Paint.Bad
	case plan.VerdictRemove:
		return p.Paint.Removed
	case plan.VerdictChange:
		return p.Paint.Added
	}
	return nil
}
