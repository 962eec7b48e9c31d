package packages

import (
	"cmp"
	"strings"

	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Findings prints the findings about a package as FILE:LINE: SEVERITY: TEXT
// (RULE), followed by their number.
func Findings(f *report.Findings, o printers.Options) error {
	p := newPrinter(o)
	var distinct []report.Finding
	places := map[report.Finding][]string{}
	for _, item := range f.Items {
		same := report.Finding{Severity: item.Severity, Rule: item.Rule, Text: item.Text}
		if places[same] == nil {
			distinct = append(distinct, same)
		}
		places[same] = append(places[same], cmp.Or(item.Place(), "package.yaml"))
	}
	for _, item := range distinct {
		p.Text(printers.CleanCell(places[item][0]), ": ", printers.Paint(p.severity(item.Severity), printers.CleanCell(string(item.Severity))), ": ",
			printers.CleanParagraph(item.Text, "    "), " ", printers.Paint(p.Paint.Comment, "("+printers.CleanCell(item.Rule)+")"))
		others := places[item][1:]
		if len(others) > 0 {
			p.Text("    also in ", printers.CleanCell(strings.Join(others, ", ")))
		}
	}
	if len(f.Items) == 0 {
		p.Line(printers.CleanCell(f.Package), ": no findings")
	} else {
		p.Line(printers.CleanCell(f.Package), ": ", wording.Count(f.Errors, "error"), ", ", wording.Count(f.Warnings, "warning"))
	}
	return p.Flush()
}

func (p *printer) severity(s report.Severity) *color.Color {
	if s == report.Error {
		return p.Paint.Bad
	}
	return p.Paint.Warn
}
