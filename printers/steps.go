package printers

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"

// Steps prints the steps of an explanation with their states, the cause and the next step.
func (p *Printer) Steps(steps []report.Step, why, next string) {
	for _, s := range steps {
		mark, paint := "·", p.Paint.Comment
		switch s.State {
		case "done":
			mark, paint = "✓", p.Paint.Good
		case "failed":
			mark, paint = "✗", p.Paint.Bad
		case "underway":
			mark, paint = "…", p.Paint.Warn
		}
		p.Line("  ", Paint(paint, mark+" "+CleanCell(s.Name)), "  ", s.State)
	}
	if why != "" {
		p.Line("Why:  ", CleanParagraph(why, "      "))
	}
	p.Line("Next: ", CleanParagraph(next, "      "))
}
