package printers

import (
	"fmt"
	"unicode/utf8"
)

const (
	pieceHead   = 40  // characters at the start of the line, which has the key
	pieceBefore = 40  // characters of context before a change
	pieceChange = 100 // characters of the change itself
	pieceAfter  = 20  // characters of context after it
)

// MarkChanges sets the range of removed and added rows that differs from the opposite
// line.
func MarkChanges(rows []Row) {
	for i := 0; i < len(rows); {
		removed := CountRows(rows, i, RowRemoved)
		added := CountRows(rows, i+removed, RowAdded)
		for k := range min(removed, added) {
			markPair(&rows[i+k], &rows[i+removed+k])
		}
		i += max(1, removed+added)
	}
}

// CountRows returns the number of consecutive rows of one kind, starting at i.
func CountRows(rows []Row, i int, kind RowKind) int {
	n := 0
	for i+n < len(rows) && rows[i+n].Kind == kind {
		n++
	}
	return n
}

func markPair(l, r *Row) {
	a := l.Text
	b := r.Text
	from := 0
	for from < len(a) && from < len(b) && a[from] == b[from] {
		from++
	}
	tail := 0
	for tail < len(a)-from && tail < len(b)-from && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	l.from = runeStart(a, from)
	l.to = runeEnd(a, len(a)-tail)
	r.from = runeStart(b, from)
	r.to = runeEnd(b, len(b)-tail)
}

// runeStart and runeEnd move an offset to the edge of a character, backward or forward,
// so that a character is never split.
func runeStart(s string, i int) int {
	for i > 0 && i < len(s) && !utf8.RuneStart(s[i]) {
		i--
	}
	return i
}

func runeEnd(s string, i int) int {
	for i < len(s) && !utf8.RuneStart(s[i]) {
		i++
	}
	return i
}

// shortenRow returns the printed text of a row. If the line has more than width
// characters, it only returns the start and the part around the change. It then adds
// the length of the line and the position of the change.
func shortenRow(r Row, width int) string {
	if len(r.Text) <= width || utf8.RuneCountInString(r.Text) <= width {
		return Clean(r.Text)
	}
	s := r.Text
	length := utf8.RuneCountInString(s)
	if r.from == r.to && r.from == 0 {
		end := SkipForward(s, 0, pieceHead+pieceBefore+pieceChange)
		return fmt.Sprintf("%s… (%d characters)", Clean(s[:end]), length)
	}
	head := min(SkipForward(s, 0, pieceHead), r.from)
	start := max(head, SkipBackward(s, r.from, pieceBefore))
	middle := min(r.to, SkipForward(s, r.from, pieceChange))
	end := middle
	if middle == r.to {
		end = SkipForward(s, middle, pieceAfter)
	}
	at := utf8.RuneCountInString(s[:r.from])
	changed := utf8.RuneCountInString(s[r.from:r.to])
	return Clean(s[:head]) + ellipsis(start > head) + Clean(s[start:end]) + ellipsis(end < len(s)) +
		fmt.Sprintf(" (%d characters, %s)", length, place(at, changed))
}

func ellipsis(cut bool) string {
	if cut {
		return "…"
	}
	return ""
}

// place describes which characters of a line differ, counted from one.
func place(at, changed int) string {
	if changed <= 1 {
		return fmt.Sprintf("differs at %d", at+1)
	}
	return fmt.Sprintf("differs at %d to %d", at+1, at+changed)
}

// SkipForward returns the offset n characters after offset i. backward returns the offset n
// characters before it.
func SkipForward(s string, i, n int) int {
	for ; n > 0 && i < len(s); n-- {
		_, size := utf8.DecodeRuneInString(s[i:])
		i += size
	}
	return i
}

// SkipBackward returns the position n characters before position i, or 0.
func SkipBackward(s string, i, n int) int {
	for ; n > 0 && i > 0; n-- {
		_, size := utf8.DecodeLastRuneInString(s[:i])
		i -= size
	}
	return i
}
