package printers

import (
	"strings"
	"unicode/utf8"

	"github.com/fatih/color"
)

// Cell is one cell of a table. Its text must already be escaped. Colours don't affect
// its width.
type Cell struct {
	Text  string
	Color *color.Color
}

// Table is a table whose columns are separated by two blanks.
type Table struct {
	Header []string
	Rows   [][]Cell
	// Wrap maps columns to the width at which their text is wrapped.
	Wrap map[int]int
}

// Add appends a row. An empty cell is printed as a dash.
func (t *Table) Add(cells ...Cell) {
	for i := range cells {
		if cells[i].Text == "" {
			cells[i].Text = "-"
		}
	}
	t.Rows = append(t.Rows, cells)
}

// Ditto replaces repeated values in the first column with ^, as in kapp.
func (t *Table) Ditto() {
	last := ""
	for _, cells := range t.Rows {
		if text := cells[0].Text; text == last {
			cells[0].Text = "^"
		} else {
			last = text
		}
	}
}

// Table prints a table.
func (p *Printer) Table(t *Table) {
	lines := [][]Cell{t.headerCells()}
	for _, cells := range t.Rows {
		lines = append(lines, t.wrapped(cells)...)
	}
	widths := make([]int, len(t.Header))
	for _, cells := range lines {
		for i, c := range cells {
			widths[i] = max(widths[i], utf8.RuneCountInString(c.Text))
		}
	}
	for _, cells := range lines {
		p.Line(tableLine(cells, widths))
	}
}

func (t *Table) headerCells() []Cell {
	cells := make([]Cell, len(t.Header))
	for i, text := range t.Header {
		cells[i].Text = text
	}
	return cells
}

// wrapped returns the lines of one row. A row has several lines if a cell is too long
// for its column.
func (t *Table) wrapped(cells []Cell) [][]Cell {
	out := [][]Cell{make([]Cell, len(cells))}
	copy(out[0], cells)
	for i, width := range t.Wrap {
		for n, text := range wrapText(cells[i].Text, width) {
			if n == len(out) {
				out = append(out, make([]Cell, len(cells)))
			}
			out[n][i] = Cell{text, cells[i].Color}
		}
	}
	return out
}

// tableLine pads the cells of a line. It leaves no blanks at the end.
func tableLine(cells []Cell, widths []int) string {
	var b strings.Builder
	pending := 0
	for i, c := range cells {
		if c.Text != "" {
			b.WriteString(strings.Repeat(" ", pending))
			b.WriteString(Paint(c.Color, c.Text))
			pending = 0
		}
		pending += widths[i] - utf8.RuneCountInString(c.Text) + 2
	}
	return b.String()
}

// wrapText breaks a text at blanks, and breaks words that are longer than the width.
func wrapText(text string, width int) []string {
	var lines []string
	line := ""
	for _, word := range strings.Fields(text) {
		for utf8.RuneCountInString(word) > width {
			if line != "" {
				lines, line = append(lines, line), ""
			}
			end := SkipForward(word, 0, width)
			lines, word = append(lines, word[:end]), word[end:]
		}
		switch {
		case line == "":
			line = word
		case utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) <= width:
			line += " " + word
		default:
			lines, line = append(lines, line), word
		}
	}
	if line != "" || len(lines) == 0 {
		lines = append(lines, line)
	}
	return lines
}
