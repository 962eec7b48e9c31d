package printers

import (
	"cmp"
	"strings"

	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// PackageFindings prints the findings about a package as FILE:LINE: SEVERITY: TEXT
// (RULE), followed by their number.
func PackageFindings(f *report.Findings, o Options) error {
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
		p.line(cleanCell(places[item][0]), ": ", painted(p.severity(item.Severity), cleanCell(string(item.Severity))), ": ",
			cleanParagraph(item.Text, "    "), " ", painted(p.paint.comment, "("+cleanCell(item.Rule)+")"))
		if others := places[item][1:]; len(others) > 0 {
			p.line("    also in ", cleanCell(strings.Join(others, ", ")))
		}
	}
	if len(f.Items) == 0 {
		p.line(cleanCell(f.Package), ": no findings")
	} else {
		p.line(cleanCell(f.Package), ": ", wording.Count(f.Errors, "error"), ", ", wording.Count(f.Warnings, "warning"))
	}
	return p.flush()
}

func (p *printer) severity(s report.Severity) *color.Color {
	if s == report.Error {
		return p.paint.bad
	}
	return p.paint.warn
}
