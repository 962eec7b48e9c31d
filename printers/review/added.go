package review

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// PrintAdded prints the fields that were added by hand. See printers.GroupAdded for flag.
func PrintAdded(p *printers.Printer, list []report.AddedField, flag string) {
	o := layout{Options: p.Options}
	for i, s := range printers.GroupAdded(list, flag, o.Names) {
		if i > 0 {
			p.Line()
		}
		o.printAdded(p, s)
	}
}

func (o layout) printAdded(p *printers.Printer, s printers.AddedSection) {
	printLines(p, as(styleDrift, s.Title).wrap(o.TerminalColumns(), gap))
	printLines(p, o.addedLines(s))
}

// addedLines shows the objects of a section.
func (o layout) addedLines(s printers.AddedSection) []styled {
	var out []styled
	for _, object := range s.Objects {
		e := &entry{title: append(blanks(gap), piece{object.Name, styleName})}
		for _, f := range object.Fields {
			e.items = append(e.items, o.addedItem(f))
		}
		out = append(out, o.entryLines(e)...)
	}
	return out
}

func (o layout) addedItem(f report.AddedField) item {
	value := hiddenValue
	if f.Value != nil {
		value = limitLength(formatValue(fields.Some(f.Value)))
	}
	remark := strings.TrimSuffix(o.authors([]compare.Author{f.Author})+"; "+printers.CleanCell(f.Protected), "; ")
	return item{label: newKindLabeler(f.Kind).newLabel(f.Steps()), brief: unstyled(value), remark: piece{remark, styleNote}}
}
