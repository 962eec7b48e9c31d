package printers

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// BreakAt returns the number of bytes for a line with the given number of columns.
func BreakAt(text string, columns int) int {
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

// MiddleCut shortens a name in its middle, since names often differ only at the end.
func MiddleCut(name string, columns int) string {
	width := ansi.StringWidth(name)
	if width <= columns {
		return name
	}
	head := max(columns-2, 0) / 2 // a wide character at the cut may take one more column
	return ansi.Truncate(name, head, "") + "…" + ansi.TruncateLeft(name, width-head, "")
}
