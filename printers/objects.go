package printers

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

const (
	// Gap separates two columns.
	Gap = 2
	// DetailIndent is the indentation of the lines below an object.
	DetailIndent = 4
)

// ObjectRow is an object in a list. Its texts are escaped, and may have colours.
type ObjectRow struct {
	Mark Mark
	// Name is from Names.Object.
	Name  string
	Facts string
	// Details are printed below the object.
	Details []string
}

// ObjectLines lays out objects as the changes view does. Their facts start in one column, or
// below the name if they don't fit beside it.
func ObjectLines(rows []ObjectRow, paint Palette, columns int) []string {
	column := 0
	limit := columns * 2 / 3
	for _, r := range rows {
		limit = min(limit, columns-ansi.StringWidth(r.Facts))
	}
	for _, r := range rows {
		end := ansi.StringWidth(string(r.Mark)+" "+r.Name) + Gap
		if end <= max(limit, columns/2) {
			column = max(column, end)
		}
	}
	var out []string
	indent := strings.Repeat(" ", DetailIndent)
	for _, r := range rows {
		head := paint.Mark(r.Mark) + " " + Paint(paint.Header, r.Name)
		below := r.Details
		pad := max(column-ansi.StringWidth(head), Gap)
		line := head + strings.Repeat(" ", pad) + r.Facts
		if r.Facts != "" && ansi.StringWidth(line) <= columns {
			head = line
		} else if r.Facts != "" {
			below = append([]string{r.Facts}, below...)
		}
		out = append(out, Wrap(head, columns, DetailIndent)...)
		for _, text := range below {
			out = append(out, Wrap(indent+strings.ReplaceAll(text, "\n", "\n"+indent), columns, Gap)...)
		}
	}
	return out
}

// Objects prints ObjectLines.
func (p *Printer) Objects(rows []ObjectRow) {
	for _, line := range ObjectLines(rows, p.Paint, p.Options.TerminalColumns()) {
		p.Line(line)
	}
}
