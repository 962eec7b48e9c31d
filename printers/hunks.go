package printers

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
)

// RowKind is the type of a row in a diff.
type RowKind byte

const (
	RowCommon  RowKind = ' '
	RowRemoved RowKind = '-'
	RowAdded   RowKind = '+'
	RowGap     RowKind = '.' // hidden common lines
)

// Row is one printed line of a diff. left and right are line numbers, counted from
// zero. For an added or removed line, only one of them is valid.
type Row struct {
	Kind        RowKind
	Left, Right int
	Text        string
	Comments    []string
	// from and to are the range of bytes that differ from the opposite line. They are
	// equal if the difference is unknown.
	from, to int
}

// NewRows returns the printed lines of a diff. Removed lines precede added lines. context
// is the number of unchanged lines around a change. A gap row replaces unchanged lines
// that are hidden before a visible line.
func NewRows(a, b []string, edits []linediff.Edit, context int) []Row {
	var out []Row
	// The next lines to process.
	x := 0
	y := 0
	common := func(from, to int) {
		if from > x {
			out = append(out, Row{Kind: RowGap})
		}
		for i := from; i < to; i++ {
			out = append(out, Row{Kind: RowCommon, Left: i, Right: y + i - x, Text: a[i]})
		}
		y = y + to - x
		x = to
	}
	for i, e := range edits {
		common(max(x, first(e.A0, context)), e.A0)
		out = slices.Grow(out, e.A1-e.A0+e.B1-e.B0)
		for ; x < e.A1; x++ {
			out = append(out, Row{Kind: RowRemoved, Left: x, Text: a[x]})
		}
		for ; y < e.B1; y++ {
			out = append(out, Row{Kind: RowAdded, Right: y, Text: b[y]})
		}
		end := len(a)
		if i+1 < len(edits) {
			end = edits[i+1].A0
		}
		if context >= 0 {
			end = min(end, x+context)
		}
		common(x, end)
	}
	return out
}

// first returns the first line of context before a change in line n.
func first(n, context int) int {
	if context < 0 {
		return 0
	}
	return max(0, n-context)
}

// AddComment adds a comment, unless the row already has it.
func (r *Row) AddComment(text string) {
	for _, c := range r.Comments {
		if c == text {
			return
		}
	}
	r.Comments = append(r.Comments, text)
}
