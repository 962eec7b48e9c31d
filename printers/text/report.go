package text

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Report prints a plan as text. It prints one block for each change, the table of
// operations if Summary is set, and notes. It returns the first write error.
func Report(r *report.Plan, o printers.Options) error {
	p := newPrinter(o)
	if err := p.changes(r); err != nil {
		return err
	}
	if o.Summary {
		p.summary(r)
	}
	p.notes(r)
	return p.Flush()
}

// Summary prints the table of operations, the reasons of refusals and the notes, without blocks.
func Summary(r *report.Plan, o printers.Options) error {
	p := newPrinter(o)
	p.summary(r)
	lines := printers.RefusalLines(r)
	if len(lines) > 0 {
		p.Part()
		p.Text(strings.Join(lines, "\n"))
	}
	p.notes(r)
	return p.Flush()
}
