package printers

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHighlightMarksChangedPartOfLine(t *testing.T) {
	a, b := Row{Kind: RowRemoved, Text: "image: example.com/web:1"}, Row{Kind: RowAdded, Text: "image: example.com/web:20"}
	rs := []Row{a, b}
	MarkChanges(rs)
	p := NewPrinter(Options{Color: true, Width: 400})
	require.Contains(t, p.rowText(rs[0]), p.Paint.RemovedStrong.Sprint("1"))
	require.Contains(t, p.rowText(rs[1]), p.Paint.AddedStrong.Sprint("20"))
	plain := NewPrinter(Options{Width: 400})
	require.NotContains(t, plain.rowText(rs[0]), "\x1b")
}

func TestHighlightLeavesOtherLinesAlone(t *testing.T) {
	rs := []Row{{Kind: RowRemoved, Text: "    a: b"}, {Kind: RowAdded, Text: "    replicas: 5"}}
	MarkChanges(rs)
	require.False(t, worthHighlighting(rs[0]))
}

func TestLongLineNumbersWidenColumn(t *testing.T) {
	p := NewPrinter(Options{LineNumbers: true})
	require.Equal(t, "1234     - ", p.gutter(Row{Kind: RowRemoved, Left: 1234}))
	require.Equal(t, "    1234 + ", p.gutter(Row{Kind: RowAdded, Right: 1234}))
	require.Equal(t, "1234,1235   ", p.gutter(Row{Kind: RowCommon, Left: 1234, Right: 1235}))
	require.Equal(t, "121,121   ", p.gutter(Row{Kind: RowCommon, Left: 121, Right: 121}))
}
