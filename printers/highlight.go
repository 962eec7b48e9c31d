package printers

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/fatih/color"
)

// strong returns the colour for the part of a line that differs from the opposite line.
func (p *Printer) strong(k RowKind) *color.Color {
	switch k {
	case RowRemoved:
		return p.Paint.RemovedStrong
	case RowAdded:
		return p.Paint.AddedStrong
	}
	return nil
}

// rowText colours a line. If most of the line equals the opposite line, the part that
// differs has a stronger colour.
func (p *Printer) rowText(r Row) string {
	width := p.Options.MaxLineLength()
	plain := p.rowColor(r.Kind)
	if !p.Options.Color || !worthHighlighting(r) || utf8.RuneCountInString(r.Text) > width {
		return Paint(plain, p.gutter(r)+shortenRow(r, width))
	}
	return Paint(plain, p.gutter(r)+Clean(r.Text[:r.from])) +
		Paint(p.strong(r.Kind), Clean(r.Text[r.from:r.to])) +
		Paint(plain, Clean(r.Text[r.to:]))
}

// worthHighlighting reports whether two opposite lines are versions of the same line.
// This requires that they have the same key, so the difference must begin after the key
// or after the dash of a list item.
func worthHighlighting(r Row) bool {
	if r.from >= r.to {
		return false
	}
	common := strings.TrimLeft(r.Text[:r.from], " ")
	return strings.Contains(common, ": ") || (strings.HasPrefix(common, "- ") && !strings.Contains(r.Text, ": "))
}

// DiffRow prints one row of a diff with its comments.
func (p *Printer) DiffRow(r Row) {
	if r.Kind == RowGap {
		p.Line("  ...")
		return
	}
	var comment string
	if len(r.Comments) > 0 {
		comment = "  " + Paint(p.Paint.Comment, "# "+strings.Join(r.Comments, "; "))
	}
	p.Line(p.rowText(r), comment)
}

func (p *Printer) rowColor(kind RowKind) *color.Color {
	switch kind {
	case RowRemoved:
		return p.Paint.Removed
	case RowAdded:
		return p.Paint.Added
	}
	return nil
}

// gutter returns the text in front of a line: two columns with line numbers and the
// sign, ten characters wide as in kapp, or only the sign.
func (p *Printer) gutter(r Row) string {
	if !p.Options.LineNumbers {
		return string(rune(r.Kind)) + " "
	}
	switch r.Kind {
	case RowRemoved:
		return fmt.Sprintf("%3d     - ", r.Left)
	case RowAdded:
		return fmt.Sprintf("    %3d + ", r.Right)
	}
	return fmt.Sprintf("%3d,%3d   ", r.Left, r.Right)
}
