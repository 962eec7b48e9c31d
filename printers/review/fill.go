package review

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// fill is wrap for names and values. A break takes the place of one blank, and no line is too long. Only a word
// that is longer than a line is split, between its pieces if possible.
func (s styled) fill(columns, indent int) []styled {
	if s.width() <= columns {
		return []styled{s}
	}
	text := s.String()
	var out []styled
	lead := 0
	for at := 0; at < len(text); lead = indent {
		end, next := s.findBreak(text, at, max(columns-lead, 2), max(columns-indent, 2))
		out = append(out, append(blanks(lead), s.slice(at, end)...))
		at = next
	}
	return out
}

// findBreak returns the end of the line that starts at a byte of the text, and the start of the next line.
func (s styled) findBreak(text string, from, room, nextRoom int) (end, next int) {
	limit := from + countFitting(text[from:], room)
	if limit == len(text) {
		return limit, limit
	}
	for _, blank := range listBlanks(text[from:], limit-from) {
		if startsWithWholeWord(text[from+blank+1:], nextRoom) {
			return from + len(strings.TrimSuffix(text[from:from+blank], " ")), from + blank + 1
		}
	}
	end = from + printers.BreakAt(text[from:], room)
	at := 0
	for _, p := range s {
		at += len(p.Text)
		if at <= limit && at > (from+limit)/2 {
			end = at
		}
	}
	return from + len(strings.TrimRight(text[from:end], " ")), end
}

// listBlanks returns the blanks up to an offset at which a line may end, the best one first. The new side of a change,
// a remark in brackets and the next name of a list start a line, if that leaves the last one half full. A sign never ends a line.
func listBlanks(text string, limit int) []int {
	var out []int
	line := text[:limit+1]
	beforeArrow := strings.Index(text[:min(len(text), limit+len(arrow))], arrow)
	afterComma := max(strings.LastIndex(line, ", "), strings.LastIndex(line, "; ")) + 1
	if beforeArrow < afterComma {
		beforeArrow = 0
	}
	beforeBracket := strings.LastIndex(line, " (")
	if beforeBracket < strings.LastIndex(line, ")") {
		beforeBracket = 0
	}
	for _, blank := range []int{beforeArrow, beforeBracket, afterComma} {
		if blank > limit/2 {
			out = append(out, blank)
		}
	}
	last := strings.LastIndex(line, " ")
	if last > 0 && strings.TrimLeft(text[:last], " +-*!~±=?") != "" {
		out = append(out, last)
	}
	return out
}

// startsWithWholeWord reports whether the first word of a text fits into some columns. An arrow belongs to its word.
func startsWithWholeWord(text string, columns int) bool {
	fitting := countFitting(text, columns)
	return fitting == len(text) || strings.Contains(strings.TrimPrefix(text[:fitting+1], "→ "), " ")
}

// countFitting returns the number of bytes that fit into some columns. It is at least one character.
func countFitting(text string, columns int) int {
	end := 0
	for end < len(text) {
		cluster, width := ansi.FirstGraphemeCluster(text[end:], ansi.GraphemeWidth)
		columns -= width
		if columns < 0 && end > 0 {
			break
		}
		end += len(cluster)
	}
	return end
}
