package review

import (
	"cmp"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// style is the meaning of a text. It is a colour on a terminal, and a class in HTML.
type style string

const (
	styleName    style = "name"
	styleOld     style = "old"
	styleNew     style = "new"
	styleOldWord style = "old word"
	styleNewWord style = "new word"
	styleUpdate  style = "update"
	styleDrift   style = "drift"
	styleReplace style = "replace"
	styleBad     style = "bad"
	styleNote    style = "note"
)

// piece is an escaped text without line breaks.
type piece struct {
	Text  string
	Style style
}

// styled is one line.
type styled []piece

func as(s style, text string) styled { return styled{{text, s}} }

func unstyled(text string) styled { return as("", text) }

func blanks(n int) styled { return unstyled(strings.Repeat(" ", max(n, 0))) }

// String returns the text without styles.
func (s styled) String() string {
	var b strings.Builder
	for _, p := range s {
		b.WriteString(p.Text)
	}
	return b.String()
}

func (s styled) width() int { return ansi.StringWidth(s.String()) }

// slice returns the bytes from one offset to another.
func (s styled) slice(from, to int) styled {
	var out styled
	for _, p := range s {
		if to <= 0 {
			break
		}
		a := max(from, 0)
		b := min(to, len(p.Text))
		if a < b {
			out = append(out, piece{p.Text[a:b], p.Style})
		}
		from = from - len(p.Text)
		to = to - len(p.Text)
	}
	return out
}

// wrap breaks a sentence between words. All lines but the first are indented.
func (s styled) wrap(columns, indent int) []styled {
	var out []styled
	for i, span := range printers.FindLines(s.String(), columns, indent) {
		out = append(out, append(blanks(min(i, 1)*indent), s.slice(span.From, span.To)...))
	}
	return out
}

// markStyles has the style of each mark that has its own colour.
var markStyles = map[printers.Mark]style{
	printers.MarkCreate: styleNew, printers.MarkUpdate: styleUpdate, printers.MarkReplace: styleReplace,
	printers.MarkDelete: styleOld, printers.MarkDrift: styleDrift, printers.MarkProblem: styleBad,
}

func markPiece(m printers.Mark) piece { return piece{string(m), cmp.Or(markStyles[m], styleNote)} }

func styleColor(p printers.Palette, s style) *color.Color {
	switch s {
	case styleName:
		return p.Header
	case styleOld:
		return p.Removed
	case styleNew:
		return p.Added
	case styleOldWord:
		return p.RemovedStrong
	case styleNewWord:
		return p.AddedStrong
	case styleUpdate:
		return p.Warn
	case styleDrift:
		return p.Other
	case styleReplace:
		return p.Replaced
	case styleBad:
		return p.Bad
	case styleNote:
		return p.Comment
	}
	return nil
}

func render(p printers.Palette, s styled) string {
	var b strings.Builder
	for _, piece := range s {
		b.WriteString(printers.Paint(styleColor(p, piece.Style), piece.Text))
	}
	return b.String()
}

func printLines(p *printers.Printer, lines []styled) {
	for _, line := range lines {
		p.Line(render(p.Paint, line))
	}
}
