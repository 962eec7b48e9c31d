package printers

import (
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Redrawn is a text at the end of a terminal that is replaced in place.
type Redrawn struct {
	Out   io.Writer
	lines []string
}

// Draw replaces the text. columns is the current width of the terminal, which wraps the old lines
// if it has become narrower.
func (r *Redrawn) Draw(lines []string, columns int) error {
	if slices.Equal(lines, r.lines) {
		return nil
	}
	text := EscapeOutput(strings.Join(append(slices.Clip(lines), ""), "\n"), true)
	rows := 0
	for _, line := range r.lines {
		rows += 1 + max(ansi.StringWidth(line)-1, 0)/max(columns, 1)
	}
	if rows > 0 {
		text = "\r" + ansi.CursorUp(rows) + ansi.EraseScreenBelow + text
	}
	r.lines = lines
	_, err := io.WriteString(r.Out, text)
	return err
}
