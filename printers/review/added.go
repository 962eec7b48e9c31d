package review

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// PrintAdded prints the fields that were added by hand. See printers.GroupAdded for flag.
func PrintAdded(p *printers.Printer, list []report.AddedField, flag string) {
	for i, s := range printers.GroupAdded(list, flag) {
		if i > 0 {
			p.Line()
		}
		printLines(p, as(styleDrift, s.Title).wrap(p.Options.TerminalColumns(), gap))
		printLines(p, layout{p.Options}.addedLines(s))
	}
}

// addedLines shows the objects of a section with their fields.
func (o layout) addedLines(s printers.AddedSection) []styled {
	var out []styled
	for _, object := range s.Objects {
		var e entry
		for _, f := range object.Fields {
			e.items = append(e.items, o.addedItem(f))
		}
		out = append(out, append(blanks(gap), piece{object.Name, styleName}).wrap(o.TerminalColumns(), itemIndent)...)
		out = append(out, o.itemLines(e)...)
	}
	return out
}

func (o layout) addedItem(f report.AddedField) item {
	value := hiddenValue
	if f.Value != nil {
		value = limitLength(formatValue(fields.Some(f.Value)))
	}
	remark := strings.TrimSuffix(o.authors([]compare.Author{f.Author})+"; "+printers.CleanCell(f.Protected), "; ")
	// The padding aligns the remarks of all values that are shown by default.
	brief := append(unstyled(value), blanks(len(hiddenValue)-len(value))...)
	return item{label: shortenPath(f.Steps(), f.Kind), brief: brief, remark: piece{remark, styleNote}}
}
