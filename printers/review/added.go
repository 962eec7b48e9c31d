package review

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// PrintAdded prints the fields that were added by hand. See printers.GroupAdded for flag.
func PrintAdded(p *printers.Printer, list []report.AddedField, flag string) {
	o := layout{Options: p.Options}
	sections := printers.GroupAdded(list, flag, o.Names)
	o = o.alignedFor(o.addedEntries(sections...)...)
	for i, s := range sections {
		if i > 0 {
			p.Line()
		}
		o.printAdded(p, s)
	}
}

func (o layout) printAdded(p *printers.Printer, s printers.AddedSection) {
	printLines(p, as(styleDrift, s.Title).wrap(o.TerminalColumns(), gap))
	for _, e := range o.addedEntries(s) {
		printLines(p, append(o.headLines(e), o.itemLines(e)...))
	}
}

// addedLines shows the objects of a section that stands alone.
func (o layout) addedLines(s printers.AddedSection) []styled {
	var out []styled
	entries := o.addedEntries(s)
	o = o.alignedFor(entries...)
	for _, e := range entries {
		out = append(append(out, o.headLines(e)...), o.itemLines(e)...)
	}
	return out
}

// addedEntries returns an entry for each object of the sections.
func (o layout) addedEntries(sections ...printers.AddedSection) []entry {
	var out []entry
	for _, s := range sections {
		for _, object := range s.Objects {
			e := entry{title: append(blanks(gap), piece{object.Name, styleName})}
			for _, f := range object.Fields {
				e.items = append(e.items, o.addedItem(f))
			}
			out = append(out, e)
		}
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
