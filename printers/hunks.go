package printers

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/linediff"

// rowKind is the type of a row in a diff.
type rowKind byte

const (
	rowCommon  rowKind = ' '
	rowRemoved rowKind = '-'
	rowAdded   rowKind = '+'
	rowGap     rowKind = '.' // hidden common lines
)

// row is one printed line of a diff. left and right are line numbers, counted from
// zero. For an added or removed line, only one of them is valid.
type row struct {
	kind        rowKind
	left, right int
	text        string
	comments    []string
	// from and to are the range of bytes that differ from the opposite line. They are
	// equal if the difference is unknown.
	from, to int
}

// rows returns the printed lines of a diff. Removed lines precede added lines. context
// is the number of unchanged lines around a change. A gap row replaces unchanged lines
// that are hidden before a visible line.
func rows(a, b []string, edits []linediff.Edit, context int) []row {
	var out []row
	x, y := 0, 0 // the next lines to process
	common := func(from, to int) {
		if from > x {
			out = append(out, row{kind: rowGap})
		}
		for i := from; i < to; i++ {
			out = append(out, row{kind: rowCommon, left: i, right: y + i - x, text: a[i]})
		}
		x, y = to, y+to-x
	}
	for i, e := range edits {
		common(max(x, first(e.A0, context)), e.A0)
		for ; x < e.A1; x++ {
			out = append(out, row{kind: rowRemoved, left: x, text: a[x]})
		}
		for ; y < e.B1; y++ {
			out = append(out, row{kind: rowAdded, right: y, text: b[y]})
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
