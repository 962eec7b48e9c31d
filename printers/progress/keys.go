package progress

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Key is a key that live screens understand: one of the constants, or a lower-case letter.
type Key int

// KeysAvailable tells the table that keys will follow.
const (
	KeysAvailable Key = iota
	KeyUp
	KeyDown
	KeyEnter
)

// KeysHint names the keys on a screen.
const KeysHint = "↑↓ Enter: events and log"

// MarkCursor replaces the mark of the selected object.
const MarkCursor printers.Mark = ">"

// Move returns the position of the cursor among some rows after the key.
func (k Key) Move(at, rows int) int {
	switch k {
	case KeyUp:
		return max(at-1, 0)
	case KeyDown:
		return min(at+1, rows-1)
	default:
		return at
	}
}

// FormatDetails returns the text that Enter prints above a screen.
func FormatDetails(row printers.ObjectRow, details []string, paint printers.Palette, columns int) string {
	if len(details) == 0 {
		details = []string{"no events and no log"}
	}
	row.Details = cleanLines(details)
	return strings.Join(printers.ObjectLines([]printers.ObjectRow{row}, paint, columns), "\n")
}
