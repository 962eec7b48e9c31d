package printers

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/fatih/color"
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
		if a, b := max(from, 0), min(to, len(p.Text)); a < b {
			out = append(out, piece{p.Text[a:b], p.Style})
		}
		from, to = from-len(p.Text), to-len(p.Text)
	}
	return out
}

// wrap breaks a line, after a blank or a punctuation mark if one is near. It drops no character.
// All lines but the first are indented.
func (s styled) wrap(columns, indent int) []styled {
	var out []styled
	text, lead := s.String(), 0
	for at := 0; at < len(text) || out == nil; lead = indent {
		end := at + breakAt(text[at:], max(columns-lead, 2))
		out = append(out, append(blanks(lead), s.slice(at, end)...))
		at = end
	}
	return out
}

// breakAt returns the number of bytes for a line with the given number of columns.
func breakAt(text string, columns int) int {
	end := 0
	for end < len(text) {
		cluster, width := ansi.FirstGraphemeCluster(text[end:], ansi.GraphemeWidth)
		if columns -= width; columns < 0 && end > 0 {
			break
		}
		end += len(cluster)
	}
	for _, marks := range []string{" ", ".,/"} {
		if i := strings.LastIndexAny(text[:end], marks); end < len(text) && i > end/2 {
			return i + 1
		}
	}
	return end
}

// middleCut shortens a name in its middle, since names often differ only at the end.
func middleCut(name string, columns int) string {
	width := ansi.StringWidth(name)
	if width <= columns {
		return name
	}
	head := max(columns-2, 0) / 2 // a wide character at the cut may take one more column
	return ansi.Truncate(name, head, "") + "…" + ansi.TruncateLeft(name, width-head, "")
}

func (p palette) of(s style) *color.Color {
	switch s {
	case styleName:
		return p.header
	case styleOld:
		return p.removed
	case styleNew:
		return p.added
	case styleOldWord:
		return p.removedStrong
	case styleNewWord:
		return p.addedStrong
	case styleUpdate:
		return p.warn
	case styleDrift:
		return p.other
	case styleReplace:
		return p.replaced
	case styleBad:
		return p.bad
	case styleNote:
		return p.comment
	}
	return nil
}

func (p palette) render(s styled) string {
	var b strings.Builder
	for _, piece := range s {
		b.WriteString(painted(p.of(piece.Style), piece.Text))
	}
	return b.String()
}

func (p *printer) styledLines(lines []styled) {
	for _, line := range lines {
		p.line(p.paint.render(line))
	}
}
